// SPDX-License-Identifier: Apache-2.0

package naming

// The keys of SecretTLS for a certificate from spec.tls.secretRef. They do not end in .crt, because managers take every
// such key for an instance.
const (
	// KeyServerCertificate holds the chain and the key that the instances present to clients.
	KeyServerCertificate = "server.pem"
	// KeyServerAnchors holds the CAs with which the instances verify that certificate.
	KeyServerAnchors = "server-anchors.pem"
	// KeyServerState holds the operator's progress.
	KeyServerState = "server-state.json"
)
