// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rehearsal"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// endRehearsal acts as package upgradecheck. Without a report, the rehearsal fails.
func (e *env) endRehearsal(report *mysqlv1.RehearsalReport) {
	e.t.Helper()
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		if s.Rehearsal.Report = nil; report == nil {
			s.Rehearsal = rehearsal.Failed(*s.Rehearsal, "no bucket", e.clock.Now())
		} else {
			s.Rehearsal = rehearsal.Completed(*s.Rehearsal, *report, e.clock.Now())
		}
	})
}

func (e *env) awaitRehearsal() {
	e.t.Helper()
	e.updateUntil(func(r *mysqlv1.RolloutStatus) bool { return strings.Contains(r.Message, "being rehearsed") })
	if s := e.get().Status; !s.Rehearsal.Active() || !s.Rehearsal.Automatic || len(s.Rollout.PendingInstances) != len(s.Instances) {
		e.t.Fatalf("the rehearsal is %+v in %+v", s.Rehearsal, s.Rollout)
	}
}

// awaitBackup waits for the step that follows the preflight.
func (e *env) awaitBackup() {
	e.t.Helper()
	e.updateUntil(func(r *mysqlv1.RolloutStatus) bool { return r.WaitingFor == mysqlv1.WaitingForPrerequisite })
}

func upgradeWithBackups(c *mysqlv1.MySQLCluster) {
	c.Spec.Version, c.Spec.Backup = "9.7.4", &mysqlv1.BackupSpec{}
}

func TestRehearsalFollowsTheBlockersAndHoldsTheUpgradeUntilAccepted(t *testing.T) {
	t.Parallel()
	e := clusterOf84(t, 3)
	e.sim.blockers = &wire.PreflightReply{PreparedXa: true}
	e.edit(upgradeWithBackups)
	e.mustHold("XA RECOVER")
	if s := e.get().Status.Rehearsal; s != nil {
		t.Errorf("it is rehearsed in spite of a blocker: %+v", s)
	}
	e.sim.blockers = &wire.PreflightReply{}
	e.clock.SetTime(e.clock.Now().Add(10 * time.Second)) // the answers expire
	e.awaitRehearsal()
	e.endRehearsal(&mysqlv1.RehearsalReport{})
	e.awaitBackup()

	e.endRehearsal(nil)
	e.acceptFindings()
	if got := e.get().Status.Rollout.Warning; !strings.Contains(got, "no bucket") || !strings.Contains(got, "--check") {
		t.Errorf("the findings are %q", got)
	}
	e.awaitBackup()
	for _, fingerprint := range []string{"one", "another"} {
		e.endRehearsal(&mysqlv1.RehearsalReport{FindingCount: 1, Fingerprint: fingerprint})
		e.acceptFindings()
		e.awaitBackup()
	}
}

func TestRunningRehearsalCanBeSkipped(t *testing.T) {
	t.Parallel()
	e := clusterOf84(t, 3)
	e.sim.calls = []*wire.Call{{Kind: "query", Name: "SELECT MD5(?)"}}
	e.edit(upgradeWithBackups)
	e.awaitRehearsal()
	r := e.get().Status.Rollout
	if !strings.Contains(r.Warning, "MD5") {
		t.Errorf("the findings so far are %q", r.Warning)
	}
	_, id, _ := strings.Cut(r.Message, naming.AnnotationAccept+"=")
	e.edit(func(c *mysqlv1.MySQLCluster) {
		metav1.SetMetaDataAnnotation(&c.ObjectMeta, naming.AnnotationAccept, id)
	})
	e.awaitBackup()
	e.endRehearsal(&mysqlv1.RehearsalReport{})
	e.mustSettle()
	if r := e.get().Status.Rollout; r.WaitingFor != mysqlv1.WaitingForPrerequisite {
		t.Errorf("a rehearsal without findings holds the upgrade again: %s", r.Message)
	}
}
