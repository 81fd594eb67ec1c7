// SPDX-License-Identifier: Apache-2.0

// Package rollout decides which pod of a cluster the operator restarts. It is the only place that makes this decision,
// so that two instances are never restarted at once (invariant I6).
//
// A pod is restarted by a rolling update (update.go), because the user requested it (restart.go), or because it is
// broken and a new pod may help (recreate.go).
//
// A rolling update moves the instances to a revision of the spec: first a canary, which must stay healthy for the soak
// time, then the other replicas, and the primary after a switchover. choose.go selects the next instance and steps.go
// updates it. If an instance fails, the same steps return all instances to the last good revision. manager.go uses
// them to replace the instance managers after an operator upgrade. wayback.go lets one replica keep the earlier
// series after a MySQL upgrade, and returns to it.
//
// The package is pure. The cluster controller builds a View, calls Next, verifies the result with Check, and executes
// the Step. `kubectl mysql restart` calls Refusal before it sends a request, to fail early with the same rules.
package rollout
