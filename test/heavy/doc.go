// SPDX-License-Identifier: Apache-2.0

// Command heavy saturates a MySQL server with TPC-C, large transactions, large rows, DDL, cascading foreign keys and
// compare-and-set operations, and verifies the data afterwards. It runs in an application pod, beside test/load.
//
//	heavy [flags] prepare   creates the tables, with more data than the server's buffer pool holds
//	heavy [flags] run       runs clients until the file named by -until exists, and checks their history
//	heavy [flags] check     checks the consistency conditions of the tables
//
// A violation makes it exit with status 1. If the file <until>.round appears during a run, the command removes it as
// soon as each activity has succeeded once more.
//
// It is a module of its own, so that the operator does not depend on the libraries of go-tpc.
package main
