// SPDX-License-Identifier: Apache-2.0

// Package alerts tests the alerts and the dashboard with promtool, and checks that they are documented.
package alerts
