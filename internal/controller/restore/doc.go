// SPDX-License-Identifier: Apache-2.0

// Package restore drives bootstrap.recovery and MySQLRestores. It runs the restore Job and stores the step in
// status.restore of the cluster; the cluster controller closes, stops and loads the instances accordingly.
package restore
