// SPDX-License-Identifier: Apache-2.0

// Package control is the protocol between the operator and the feed's pod: JSON over mutual TLS. The operator sends
// what it has stored, and the pod acts on that and answers with what it sees. Every request may be repeated.
package control
