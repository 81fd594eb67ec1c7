// SPDX-License-Identifier: Apache-2.0

// Package grants decides how an account in MySQL must change to match a MySQLUser: which privileges are granted and
// revoked, and what happens to its passwords. It also defines which accounts, databases and privileges are allowed.
package grants
