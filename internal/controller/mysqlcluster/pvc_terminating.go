// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"
	"strings"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// whyPVCTerminating starts status.instances[].why for an instance whose PVC is terminating.
const whyPVCTerminating = "its PVC is being deleted and will be removed with its pod"

// hasTerminatingPVC reports whether the instance's PVC has been deleted while its pod is still running. Kubernetes
// keeps the PVC for as long as the pod exists, possibly for weeks, and removes it with the pod.
func (s *scope) hasTerminatingPVC(name string) bool {
	claim, pod := s.claims[name], s.pods[name]
	return claim != nil && claim.DeletionTimestamp != nil && pod != nil && pod.DeletionTimestamp == nil && !s.isBeingReplaced(name)
}

func (s *scope) withTerminatingPVC() []string {
	return slices.DeleteFunc(s.names(), func(name string) bool { return !s.hasTerminatingPVC(name) })
}

// blocksEviction reports whether all evictions must be blocked, because an instance with a terminating PVC would lose
// its data while another instance has no complete copy.
func (s *scope) blocksEviction() bool {
	if !s.ha().Bootstrapped || len(s.withTerminatingPVC()) == 0 {
		return false
	}
	copies := 0
	for _, m := range s.inSyncWithData() {
		if clusterstate.IsReady(s.pods[m.Name]) {
			copies++
		}
	}
	return copies < max(2, int(resources.Replicas(s.cluster)))
}

// terminatingPVCEvents returns a warning for the instances whose status newly reports a terminating PVC.
func terminatingPVCEvents(before, after []mysqlv1.InstanceStatus) []events.Event {
	var names []string
	for _, i := range after {
		recorded := slices.ContainsFunc(before, func(b mysqlv1.InstanceStatus) bool {
			return b.Name == i.Name && strings.HasPrefix(b.Why, whyPVCTerminating)
		})
		if strings.HasPrefix(i.Why, whyPVCTerminating) && !recorded {
			names = append(names, i.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []events.Event{events.VolumeClaimDeleted(names)}
}
