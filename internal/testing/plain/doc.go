// SPDX-License-Identifier: Apache-2.0

// Package plain supplies a mysqld with MySQL's defaults, and the statements that the tests named TestPlain… run on it
// and on an instance: files of MySQL's own test suite, and generated application shapes. See
// docs/development/plain-tests.md.
package plain
