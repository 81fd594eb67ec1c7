// SPDX-License-Identifier: Apache-2.0

// Package endpoints checks that Kubernetes has pointed the endpoints of the -rw Service at the primary (ADR 0015).
package endpoints
