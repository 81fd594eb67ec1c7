// SPDX-License-Identifier: Apache-2.0

// Package gtid implements MySQL GTID sets, including tags: parsing, union, subtraction, intersection, comparison and
// canonical text. It is pure, and its results match the server's GTID_SUBSET and GTID_SUBTRACT (MySQL 9.7 Reference
// Manual, 19.1.3.1 "GTID Format and Storage").
package gtid
