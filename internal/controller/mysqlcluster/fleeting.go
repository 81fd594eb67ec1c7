// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"
	"strings"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/events"
	"github.com/keelson-dev/mysql-operator/internal/resources"
)

// whyFleeting is what the status says of a fleeting instance.
const whyFleeting = "its volume claim is being deleted, and goes with its pod"

// isFleeting tells that somebody deleted the volume claim of an instance that runs. Kubernetes keeps it for the pod, be it for weeks, and deletes it with that.
func (s *scope) isFleeting(name string) bool {
	claim, pod := s.claims[name], s.pods[name]
	return claim != nil && claim.DeletionTimestamp != nil && pod != nil && pod.DeletionTimestamp == nil
}

func (s *scope) fleeting() []string {
	return slices.DeleteFunc(s.names(), func(name string) bool { return !s.isFleeting(name) })
}

// keepsPods tells that no instance may be evicted: one that is fleeting would lose its data while another one lacks them.
func (s *scope) keepsPods() bool {
	if !s.ha().Bootstrapped || len(s.fleeting()) == 0 {
		return false
	}
	copies := 0
	for _, m := range s.holders() {
		if isReady(s.pods[m.Name]) {
			copies++
		}
	}
	return copies < max(2, int(resources.Replicas(s.cluster)))
}

// fleetingEvents warns of instances of which the status did not say so before.
func fleetingEvents(before, after []mysqlv1.InstanceStatus) []events.Event {
	var names []string
	for _, i := range after {
		told := slices.ContainsFunc(before, func(b mysqlv1.InstanceStatus) bool {
			return b.Name == i.Name && strings.HasPrefix(b.Why, whyFleeting)
		})
		if strings.HasPrefix(i.Why, whyFleeting) && !told {
			names = append(names, i.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []events.Event{events.VolumeClaimDeleted(names)}
}
