// SPDX-License-Identifier: Apache-2.0

// Package marker stores the durable state of an instance: its identity, its last order, and what it needs to determine
// its GTID set while mysqld is stopped. The marker is one small file on the PVC, outside the datadir.
//
// The file is created at its full size and then overwritten in place. Writes alternate between two slots, each with a
// sequence number and a checksum:
//
//	| slot 0: magic seq length crc | JSON … | slot 1: magic seq length crc | JSON … |
//
// A torn write damages only the slot being written, and the other holds the previous state. No block is allocated, so
// an instance with a full disk can still accept orders, which a failover needs (HA rule M12). An order is stored here,
// with fsync, before it is applied (invariant I4).
package marker
