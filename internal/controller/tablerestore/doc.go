// SPDX-License-Identifier: Apache-2.0

// Package tablerestore runs MySQLTableRestores. One Job builds the point and copies the tables into the primary.
// Whatever its outcome, a second Job then drops the staging databases, and a finalizer keeps the object until it has.
package tablerestore
