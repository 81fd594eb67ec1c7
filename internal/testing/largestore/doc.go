// SPDX-License-Identifier: Apache-2.0

// Package largestore provides a backup store of production size for tests that count requests and memory. Records and
// segments are held in memory. The parts of backups are only listed, and their lists are generated on demand.
package largestore
