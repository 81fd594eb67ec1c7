// SPDX-License-Identifier: Apache-2.0

// Package routermetrics defines the Prometheus metrics of a router pod.
package routermetrics
