// SPDX-License-Identifier: Apache-2.0

// Package crashloop writes one diagnosis report for each incident in which an instance is crash-looping.
//
// The report and the fact that it was written are stored together in one ConfigMap, so a restarted operator neither
// repeats nor loses it. A Job then moves the report to the cluster's backup store, if there is one.
package crashloop
