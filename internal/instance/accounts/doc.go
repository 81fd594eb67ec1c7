// SPDX-License-Identifier: Apache-2.0

// Package accounts keeps the operator's MySQL accounts, the application's password and the TLS requirement in sync with
// the mounted Secrets. It also serves the operator's requests for MySQLUsers and MySQLDatabases, and ends the sessions
// of their dropped and expired accounts.
package accounts
