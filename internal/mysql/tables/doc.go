// SPDX-License-Identifier: Apache-2.0

// Package tables reads the definitions of tables and stored programs, and copies rows between two servers with parallel
// writers. It compares what it has copied by a checksum that does not depend on the order of rows.
package tables
