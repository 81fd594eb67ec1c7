// SPDX-License-Identifier: Apache-2.0

// Package mysqld finds and runs a real MySQL server for tests. If there is none, the test fails and says how to get
// one, because skipping would let a wrong golden file pass. Only tests may import this package.
package mysqld
