// SPDX-License-Identifier: Apache-2.0

// Command load writes rows and keeps a ledger of acknowledged writes. Unless -rows-only is set, it periodically also
// commits multi-row transactions, creates or drops a table, and creates or drops an account if it has the privilege.
// When the file named by -until appears, it verifies the ledger against the database and prints a ledger.Report as one
// line of JSON. The file <until>.acknowledged holds the number of writes acknowledged so far.
//
// It runs in an application pod with only the Secret <cluster>-app, mounted at -app, or outside the cluster with
// -address.
//
// If -host lists several hosts, a session that is lost or finds its server read-only reconnects to the next one. This
// models a client that knows the members of a group and has no Service for the primary.
package main
