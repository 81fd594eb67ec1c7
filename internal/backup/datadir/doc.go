// SPDX-License-Identifier: Apache-2.0

// Package datadir converts between the data directory of a stopped mysqld and a tar stream.
package datadir
