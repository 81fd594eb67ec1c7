// SPDX-License-Identifier: Apache-2.0

// Package server holds the endpoints of an instance: gRPC over mTLS for the operator and the peers, the kubelet's
// probes, and the metrics. It makes no decisions. One table defines who may call each method.
package server
