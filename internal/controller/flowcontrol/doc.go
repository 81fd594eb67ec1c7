// SPDX-License-Identifier: Apache-2.0

// Package flowcontrol delivers spec.failover.maxCatchUpTime to the instances, which enforce it, and reports in the
// condition CatchUpBounded whether it holds. A rolling update gets a bound of its own while it waits for a backlog.
package flowcontrol
