// SPDX-License-Identifier: Apache-2.0

// Package metrics defines the operator's Prometheus metrics. The instances serve their own.
package metrics
