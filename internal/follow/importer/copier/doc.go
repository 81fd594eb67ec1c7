// SPDX-License-Identifier: Apache-2.0

// Package copier is the Job of an import. It checks the source, copies it into a temporary server, and offers that
// server to the cluster's first instance, as a restore does (ADR 0075).
package copier
