// SPDX-License-Identifier: Apache-2.0

// Package supply brings a primary the binlogs that it lacks, from its replicas and from the archiver (ADR 0105). The
// suppliers call the primary, so the archiver needs no address, and instances need no access to the store.
package supply
