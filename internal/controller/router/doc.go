// SPDX-License-Identifier: Apache-2.0

// Package router reconciles spec.router: it writes the router's objects, tells the instances which of them serve reads,
// and reports the condition RouterReady. It is separate from the cluster controller, so that it cannot delay a
// failover.
package router
