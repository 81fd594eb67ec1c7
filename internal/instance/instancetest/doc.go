// SPDX-License-Identifier: Apache-2.0

// Package instancetest runs complete instance managers, each in its own process with a real mysqld on loopback, and
// sends them orders as the operator does. It contains only tests and their harness.
package instancetest
