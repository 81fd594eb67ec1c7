// SPDX-License-Identifier: Apache-2.0

// Package relay passes the sessions of MySQL clients to a server, and moves them to another one in a planned change
// (ADR 0102). A moved session answers as an undisturbed one would, or it is closed.
//
// Each session has one goroutine that reads the client, and one that reads the server. Between two commands, a drain
// can park it: it reads its state from the old server and logs out. The next command, or the end of the drain, attaches
// it to a target again.
package relay
