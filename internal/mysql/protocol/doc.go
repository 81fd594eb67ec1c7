// SPDX-License-Identifier: Apache-2.0

// Package protocol is the part of the MySQL protocol that a binlog dump and the relays need. The library go-mysql is
// not used because it holds each packet, of up to 1 GiB, in memory, and depends on packages of the TiDB parser.
package protocol
