// SPDX-License-Identifier: Apache-2.0

// Package router builds the objects of spec.router: HAProxy's configuration, its Deployment, and what surrounds it.
//
// The configuration lists every instance that a cluster can have, and finds them through DNS. It therefore does not
// change when the cluster is scaled or the primary moves.
package router
