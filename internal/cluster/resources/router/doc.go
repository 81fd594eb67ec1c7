// SPDX-License-Identifier: Apache-2.0

// Package router builds the objects of spec.router: its Deployment, and what surrounds it. They do not change when the
// cluster is scaled or the primary moves.
package router
