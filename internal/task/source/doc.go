// SPDX-License-Identifier: Apache-2.0

// Package source is the client with which backup pods reach the instances of a cluster. Every connection, to a manager
// or to mysqld, uses mutual TLS and accepts only the identity of the instance that was dialed.
package source
