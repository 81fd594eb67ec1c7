// SPDX-License-Identifier: Apache-2.0

// Package inexact finds the objects that a binlog or a restart does not reproduce exactly.
package inexact
