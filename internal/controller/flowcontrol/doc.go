// SPDX-License-Identifier: Apache-2.0

// Package flowcontrol delivers spec.failover.maxCatchUpTime or its default to the instances, which enforce it. If the
// field is set, the condition CatchUpBounded reports whether it holds. A rolling update gets a bound of its own while
// it waits for a backlog.
package flowcontrol
