// SPDX-License-Identifier: Apache-2.0

// Package resultset reads the rows of a query.
package resultset
