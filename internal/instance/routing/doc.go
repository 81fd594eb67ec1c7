// SPDX-License-Identifier: Apache-2.0

// Package routing serves the role endpoints that the router checks. They answer from the latest snapshot, and never
// query mysqld or wait for the manager's loop.
//
// Each endpoint has three answers: 200 accepts new connections, 404 keeps only the existing sessions (HAProxy's
// disable-on-404), and 503 makes the router close them.
//
// The operator decides which replicas serve reads, because that depends on the primary and on the spec. It sends the
// decision that it has made for the -ro Service.
package routing
