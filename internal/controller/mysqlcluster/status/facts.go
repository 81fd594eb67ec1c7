// SPDX-License-Identifier: Apache-2.0

package status

import (
	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// Facts is the input of Conditions and Phase.
type Facts struct {
	Replicas, Ready, MinInSync int
	HA                         mysqlv1.HAStatus
	Decision                   planner.Decision
	Planned                    bool              // false if the conditions that depend on Decision must stay as they are
	NotReady                   []string          // desired instances that are not Ready, by ordinal
	Why                        map[string]string // status.instances[].why, by instance
	PodFailure                 Problem           // the first pod startup failure; the message names the instance
	Outdated                   []string          // instances whose pod has an older template
	TerminatingPVCs            []string          // instances whose PVC will be removed with their pod
	Nodes                      map[string]string // the node of each instance that has a pod
	Hanging                    []string          // one message for each instance whose mysqld hangs
	Broken                     []string          // one message for each replica that cannot replicate
	WritesBlocked              Problem           // why writes cannot complete even if the primary is open
	AlmostFull                 []string          // instances whose volume is almost full
	SlowDisks                  []string          // instances that report a slow disk
	OutOfMemory                []string          // one message for each instance that recently ran out of memory
	RestartRequired            string            // why the cluster only fails over and restarts
	StatefulSetStale           bool              // the StatefulSet status is behind its spec, so Outdated is not known
	Growing                    []string          // one message for each PVC that is being expanded
	GrowRefused                string            // why the volumes cannot be expanded
	SeriesMismatch             string            // describes a spec or image of another MySQL series than the data
	Failed                     []string          // one message for each reconcile step that failed
	Invalid                    error             // validation errors of the spec
	Rollout                    mysqlv1.RolloutStatus
	RolloutStale               bool // Rollout does not describe the latest spec yet
	Certificates               Problem
	Change                     Change
	CuttingOver                bool // an import is opening the primary for writes
	Paused                     bool
	Deleting                   string // what the deletion is waiting for; empty unless the cluster is being deleted
}

// AlmostFullPercent is the usage from which a volume is reported. It equals the threshold of the MySQLVolumeFillsUp
// alert, and lies between automatic expansion (80%) and the purging of binlogs that are still needed (90%).
const AlmostFullPercent = 85

// Problem is the reason and the message for a condition. The zero value means that there is no problem.
type Problem struct {
	Reason  mysqlv1.Reason
	Message string
}
