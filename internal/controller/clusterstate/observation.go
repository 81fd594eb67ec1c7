// SPDX-License-Identifier: Apache-2.0

package clusterstate

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// HeartbeatTimeout is the snapshot age at which an instance has missed one of its one-second heartbeats. It is also
// the longest wait for an order, because by then the missed heartbeat is the better signal.
const HeartbeatTimeout = 3 * time.Second / 2

// Observation is the latest state that an instance reported.
type Observation struct {
	Snapshot *wire.Snapshot
	Received time.Time
	// Since is when the operator started to track the instance's current pod.
	Since time.Time
	// Err is the reason why the stream is down.
	Err error
}

// IsRecent reports whether the last snapshot arrived within the failure threshold.
func (o Observation) IsRecent(now time.Time) bool {
	return o.Snapshot != nil && now.Sub(o.Received) <= planner.FailureThreshold
}

// IsLive reports whether the snapshot is recent and the stream is still up. Without the second check, the operator
// would start a switchover on a primary that was just killed with its pod, and wait for its reply.
func (o Observation) IsLive(now time.Time) bool {
	return o.IsRecent(now) && o.Err == nil
}

// LastContact returns when the instance last reported or, if it never has, when its stream was started.
func (o Observation) LastContact() time.Time {
	if o.Snapshot != nil {
		return o.Received
	}
	return o.Since
}

// IsFailing reports whether an instance shows a sign that can precede a failover or block commits. One that is being
// provisioned, or that the operator is still connecting to, does not.
func (o Observation) IsFailing(now time.Time) bool {
	return o.Err != nil || o.ReportsFailure() || o.Snapshot.GetMarker().GetInitialized() && now.Sub(o.Received) > HeartbeatTimeout
}

// ReportsFailure is IsFailing without missed heartbeats and broken streams, which an overloaded operator sees for
// healthy instances too.
func (o Observation) ReportsFailure() bool {
	if o.Err != nil || !o.Snapshot.GetMarker().GetInitialized() {
		return false
	}
	server := o.Snapshot.GetServer()
	return o.Snapshot.GetState() != wire.State_STATE_RUNNING ||
		o.Snapshot.GetStopRequested() || o.Snapshot.GetHang() != nil ||
		server.GetReceiverDownMilliseconds() > 0 || Milliseconds(server.GetOldestWaitMilliseconds()) >= time.Second
}

// IsReportOf reports whether a snapshot comes from this pod. The last report of its predecessor may still be recent.
func IsReportOf(reported *wire.Snapshot, pod *corev1.Pod) bool {
	_, uid, found := strings.Cut(reported.GetBootId(), "/")
	return !found || uid == string(pod.UID)
}

// IsMember reports whether the instance's current incarnation is in the in-sync set. An instance that is not reporting
// is assumed to be the stored incarnation.
func IsMember(inSync []mysqlv1.MemberStatus, name string, reported *wire.Snapshot) bool {
	if state := reported.GetState(); state == wire.State_STATE_EMPTY || state == wire.State_STATE_CLONING {
		return false
	}
	return slices.ContainsFunc(inSync, func(m mysqlv1.MemberStatus) bool {
		return m.Name == name && (reported.GetMarker() == nil || reported.GetMarker().GetIncarnation() == m.Incarnation)
	})
}

// Executed returns the transactions that an instance has executed, and whether they are known.
func Executed(reported *wire.Snapshot) (gtid.Set, bool) {
	if reported.GetGtid() == nil {
		return gtid.Set{}, false
	}
	set, err := gtid.Parse(reported.GetGtid().GetExecuted())
	return set, err == nil
}

// RefusesSeries reports whether an instance refuses to start because its image has another MySQL series than its data.
// The instance manager reports this only as text, and pods keep their old manager after an operator upgrade, so
// naming.AdviceSeriesBack is part of the protocol. This is the only place that matches it.
func RefusesSeries(reported *wire.Snapshot) bool {
	return strings.Contains(reported.GetWhy(), naming.AdviceSeriesBack)
}
