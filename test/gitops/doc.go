// SPDX-License-Identifier: Apache-2.0

// Package gitops runs the health checks of docs/gitops.md against the operator's statuses, as Argo CD and Flux do. It
// is a separate module so that the dependencies of those tools stay out of the product.
package gitops
