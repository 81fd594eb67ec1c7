// SPDX-License-Identifier: Apache-2.0

// Package prometheus gives tests the real Prometheus server and promtool.
package prometheus
