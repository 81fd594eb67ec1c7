// SPDX-License-Identifier: Apache-2.0

package rehearsal

import (
	"encoding/json"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Timeout bounds a rehearsal, including its wait for a backup.
const Timeout = 24 * time.Hour

// maxID is the length of status.rehearsal.request.
const maxID = 64

// RequestOf returns the request in the annotation. One that is malformed, or copied from another object, is ignored.
func RequestOf(c *mysqlv1.MySQLCluster) (r mysqlv1.RehearseRequest) {
	if json.Unmarshal([]byte(c.Annotations[naming.AnnotationRehearse]), &r) != nil || r.Object != string(c.UID) || len(r.ID) > maxID {
		return mysqlv1.RehearseRequest{}
	}
	return r
}

func (p Plan) begin(request string, now time.Time) *mysqlv1.RehearsalStatus {
	return &mysqlv1.RehearsalStatus{
		Request: request, FromVersion: p.From.String(), ToVersion: p.toVersion(), Basis: p.basis(),
		Generation: p.Target.Generation, Phase: mysqlv1.RehearsalPending, StartTime: metav1.NewTime(now),
	}
}

// Answer returns the status for a new request, or nil if there is none.
func Answer(c *mysqlv1.MySQLCluster, now time.Time) *mysqlv1.RehearsalStatus {
	request := RequestOf(c)
	if stored := c.Status.Rehearsal; request.ID == "" || stored != nil && stored.Request == request.ID {
		return nil
	}
	p, err := PlanOf(c, request.Version)
	if err != nil {
		return Failed(mysqlv1.RehearsalStatus{Request: request.ID, StartTime: metav1.NewTime(now)}, err.Error(), now)
	}
	return p.begin(request.ID, now)
}

// Failed ends a rehearsal without a report.
func Failed(s mysqlv1.RehearsalStatus, cause string, now time.Time) *mysqlv1.RehearsalStatus {
	s.Phase, s.Message, s.CompletionTime = mysqlv1.RehearsalFailed, cause, metav1.NewTime(now)
	return &s
}

// Completed ends a rehearsal with its report.
func Completed(s mysqlv1.RehearsalStatus, report mysqlv1.RehearsalReport, now time.Time) *mysqlv1.RehearsalStatus {
	s.Phase, s.Message, s.CompletionTime, s.Report = mysqlv1.RehearsalCompleted, "", metav1.NewTime(now), &report
	return &s
}

// Continue returns the plan of the active rehearsal, or why it must stop.
func Continue(c *mysqlv1.MySQLCluster, now time.Time) (p Plan, whyStop string) {
	s, request := c.Status.Rehearsal, RequestOf(c)
	if s.Automatic {
		request = mysqlv1.RehearseRequest{ID: s.Request}
	}
	switch p, err := PlanOf(c, request.Version); {
	case request.ID != s.Request:
		return p, "its request was removed"
	case err != nil || p.basis() != s.Basis:
		return p, "the cluster's version, settings or data changed meanwhile"
	case s.Automatic && !awaitsPreflight(c.Status.Rollout):
		return p, "the upgrade began without it"
	case now.Sub(s.StartTime.Time) >= Timeout:
		return p, fmt.Sprintf("it did not finish within %s; its last step was: %s", Timeout, s.Message)
	default:
		return p, ""
	}
}

func awaitsPreflight(r *mysqlv1.RolloutStatus) bool {
	return r != nil && (r.Phase == mysqlv1.RolloutPending || r.Phase == mysqlv1.RolloutPreflightFailed) && r.WaitingFor != mysqlv1.WaitingForRestart
}

// WhyWait returns why the Job cannot be created yet, or "".
func WhyWait(c *mysqlv1.MySQLCluster) string {
	switch b := c.Status.Backup; {
	case c.Annotations[naming.AnnotationPaused] == "true":
		return "the cluster is paused"
	case b == nil || !spec.TimeOf(b.LastSuccessfulTime).After(spec.TimeOf(c.Status.MySQL.UpgradeTime)):
		return "no backup of MySQL " + c.Status.MySQL.Version + " has completed; see kubectl mysql backups"
	case c.Status.Replicas == 0 || c.Status.ReadyReplicas < c.Status.Replicas:
		return "not every instance is Ready to report its statements"
	}
	return ""
}
