// SPDX-License-Identifier: Apache-2.0

// Package rollout decides which pod of a cluster the operator restarts. It is the only place that makes this decision,
// so that two instances are never restarted at once (invariant I6).
//
// A pod is restarted because the user requested it (restart.go), or because it is broken and a new pod may help
// (recreate.go). A healthy pod with an outdated template is not restarted automatically: the cluster reports
// UpToDate=False with reason RestartPending until the user restarts it.
//
// The package is pure. The cluster controller builds a View, calls Next, verifies the result with Check, and executes
// the Step. `kubectl mysql restart` calls Refusal before it sends a request, to fail early with the same rules.
package rollout
