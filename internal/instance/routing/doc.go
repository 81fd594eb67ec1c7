// SPDX-License-Identifier: Apache-2.0

// Package routing tells the router pods what to do with this instance, and reads the state of their sessions. Its
// verdicts come from the latest snapshot, and never wait for mysqld or the manager's loop.
//
// The operator decides which replicas serve reads, because that depends on the primary and on the spec. It sends the
// decision that it has made for the -ro Service.
package routing
