// SPDX-License-Identifier: Apache-2.0

// Package pki manages the certificates of one cluster: its CA, the certificates that the CA issues, and TLS
// configurations that trust only that CA.
//
// A peer is identified by one URI SAN, keelson://<namespace>/<cluster>/<role>[/<instance>]. DNS names are not checked,
// because a name can briefly resolve to another pod. They are in the certificates for applications, which connect
// through the Services.
//
// The current time is always a parameter. Servers and clients get their certificates from a Source at each handshake,
// so certificates can be replaced without a restart.
package pki
