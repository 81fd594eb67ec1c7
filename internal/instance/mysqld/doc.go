// SPDX-License-Identifier: Apache-2.0

// Package mysqld starts mysqld in three ways: to initialize a datadir, as the scratch server that receives a clone, and
// as the real server, which always starts closed. It is independent of roles.
package mysqld
