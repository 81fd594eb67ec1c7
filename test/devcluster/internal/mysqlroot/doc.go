// SPDX-License-Identifier: Apache-2.0

// Package mysqlroot maintains a small Debian root file system with MySQL. It is the content of the MySQL test image,
// and its wrapper scripts let tests run mysqld directly on the host.
//
// The host's C library may be older than the tree's, so the wrappers start each program through the tree's dynamic
// loader. They use exec, so the process that a test starts is mysqld itself and receives signals directly.
package mysqlroot
