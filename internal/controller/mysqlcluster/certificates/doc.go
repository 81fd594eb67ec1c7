// SPDX-License-Identifier: Apache-2.0

// Package certificates maintains a cluster's CA, the certificates of its instances and the server certificate from
// spec.tls.secretRef. The cluster controller calls it as a step of its reconcile.
package certificates
