// SPDX-License-Identifier: Apache-2.0

// Package webhookcerts manages the webhook serving certificate when neither OLM nor cert-manager provides one.
//
// One Secret in the operator's namespace holds a CA and a certificate. Every replica serves that certificate, renews
// it, and injects the CA bundle into the two webhook configurations and the CRD's conversion webhook. These steps are
// idempotent.
//
//	Secret ──▶ caBundle of the configurations and the CRD ──▶ served certificate
//
// The order matters when the CA is rotated: a replica serves a certificate from the new CA only after the API server
// trusts it. The old CA stays trusted until it expires, for replicas that have not switched yet.
package webhookcerts
