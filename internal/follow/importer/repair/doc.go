// SPDX-License-Identifier: Apache-2.0

// Package repair copies tables and definitions from the source of an import again, while the cluster follows it. It
// only reads the source, and changes the cluster through the feed (ADR 0082).
package repair
