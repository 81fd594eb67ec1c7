// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"fmt"
	"slices"
	"strings"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/status"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// writesBlocked returns why a write cannot complete, whether or not the primary is open. A cause must have lasted for
// the failure threshold, so that one slow commit does not change the Available condition.
func writesBlocked(s *scope) status.Problem {
	name := s.ha().Primary
	primary := s.observations[name].Snapshot
	server := primary.GetServer()
	blocked := func(reason mysqlv1.Reason, why string) status.Problem {
		return status.Problem{Reason: reason, Message: name + " " + why}
	}
	switch missing := missingAcknowledgers(s, primary); {
	case hangMessage(primary) != "":
		return blocked(mysqlv1.ReasonInstanceHangs, hangMessage(primary))
	case len(missing) > 0:
		return blocked(mysqlv1.ReasonCommitsBlocked, "cannot commit without an acknowledgement from "+strings.Join(missing, ", "))
	case server.GetWaitSessions() > 0 && exceedsThreshold(server.GetOldestWaitMilliseconds()):
		return blocked(mysqlv1.ReasonCommitsBlocked, fmt.Sprintf("has commits that have waited more than %s for an acknowledgement", planner.FailureThreshold))
	case s.found.routeErr != nil:
		return blocked(mysqlv1.ReasonApplyFailed, "cannot be selected by the -rw Service: "+s.found.routeErr.Error())
	case s.found.endpoints.Overdue:
		return blocked(mysqlv1.ReasonEndpointsOutdated, "is open, but Kubernetes has not updated the endpoints of Service "+
			naming.ServiceRW(s.cluster.Name)+"; if this lasts more than two minutes, check kube-controller-manager")
	}
	return status.Problem{}
}

// missingAcknowledgers returns the members that cannot acknowledge, if too few others remain. This detects the problem
// on an idle cluster, where no commit is waiting yet.
func missingAcknowledgers(s *scope, primary *wire.Snapshot) []string {
	server := primary.GetServer()
	if !server.GetSourceEnabled() {
		return nil
	}
	var missing []string
	var able int32
	for _, member := range primary.GetMarker().GetMembers() {
		switch name := member.GetName(); {
		case name == primary.GetInstance():
		case cannotAcknowledge(s, name, server):
			missing = append(missing, name)
		default:
			able++
		}
	}
	if able >= server.GetWaitFor() {
		return nil
	}
	return missing
}

// cannotAcknowledge is false for a member that only the operator cannot reach.
func cannotAcknowledge(s *scope, name string, primary *wire.Server) bool {
	observed := s.observations[name]
	if !observed.IsRecent(s.now) {
		ordinal, _ := naming.Ordinal(s.cluster.Name, name)
		return !slices.Contains(primary.GetDumpAccounts(), naming.AccountReplication(ordinal))
	}
	member := observed.Snapshot
	return exceedsThreshold(member.GetDownMilliseconds()) || exceedsThreshold(member.GetServer().GetReceiverDownMilliseconds()) ||
		member.GetHang().GetFull() && hangMessage(member) != ""
}

func exceedsThreshold(milliseconds int64) bool {
	return milliseconds >= planner.FailureThreshold.Milliseconds()
}

// recheckWhilePaused requeues a paused cluster while the planner waits for a timeout. No event marks the timeout and
// the decision is not executed, so Available would otherwise stay True until the next resync.
func recheckWhilePaused(s *scope) kube.Outcome {
	if d := s.found.decision; s.paused && (d.Wait > 0 || d.Persist != nil) {
		return kube.Wait(planner.FailureThreshold, mysqlv1.ReasonPausedByUser)
	}
	return kube.Done()
}

func isAlmostFull(v *wire.Volume) bool {
	return v.GetSizeBytes() > 0 && v.GetUsedBytes()*100 >= v.GetSizeBytes()*status.AlmostFullPercent
}
