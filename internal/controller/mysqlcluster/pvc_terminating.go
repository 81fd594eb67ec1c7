// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"
	"strings"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/events"
	"github.com/keelson-dev/mysql-operator/internal/resources"
)

// whyPVCTerminating is what the status says of a fleeting instance.
const whyPVCTerminating = "its volume claim is being deleted, and goes with its pod"

// hasTerminatingPVC tells that somebody deleted the volume claim of an instance that runs. Kubernetes keeps it for the pod, be it for weeks, and deletes it with that.
func (s *scope) hasTerminatingPVC(name string) bool {
	claim, pod := s.claims[name], s.pods[name]
	return claim != nil && claim.DeletionTimestamp != nil && pod != nil && pod.DeletionTimestamp == nil
}

func (s *scope) withTerminatingPVC() []string {
	return slices.DeleteFunc(s.names(), func(name string) bool { return !s.hasTerminatingPVC(name) })
}

// blocksEviction tells that no instance may be evicted: one that is fleeting would lose its data while another one lacks them.
func (s *scope) blocksEviction() bool {
	if !s.ha().Bootstrapped || len(s.withTerminatingPVC()) == 0 {
		return false
	}
	copies := 0
	for _, m := range s.inSyncWithData() {
		if isReady(s.pods[m.Name]) {
			copies++
		}
	}
	return copies < max(2, int(resources.Replicas(s.cluster)))
}

// terminatingPVCEvents warns of instances of which the status did not say so before.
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
