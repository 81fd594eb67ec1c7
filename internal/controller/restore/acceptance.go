// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/finding"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// This file keeps verified data that may differ from the source's out of the cluster until it is accepted (ADR 0091).

// Unaccepted is a finding that the user has not accepted. The zero value is none.
type Unaccepted struct {
	finding.Finding
	// Request is the message with the command that accepts it.
	Request string
}

// unaccepted looks for the annotation on the MySQLRestore, or on the cluster if the restore has none.
func (s *state) unaccepted(job taskpod.Observation) Unaccepted {
	kind, object := "MySQLCluster", metav1.Object(s.cluster)
	if restore := s.current(); restore != nil {
		kind, object = "MySQLRestore", restore
	}
	result := job.Status.Restore
	if result == nil || !result.Finding.Blocks(object.GetAnnotations()) {
		return Unaccepted{}
	}
	return Unaccepted{result.Finding, result.Finding.Request(kind, object.GetNamespace(), object.GetName())}
}

// recordAcceptance lets the restore finish if its MySQLRestore is deleted after the instances have stopped.
func (t transition) recordAcceptance() {
	if t.restore.Accepted = ""; t.Unaccepted.ID == "" {
		t.restore.Accepted = t.Job.Status.Restore.Finding.ID
	}
}

func (t transition) askUser() {
	t.say(t.Unaccepted.Request)
	t.restore.Finding, t.restore.Progress = t.Unaccepted.ID, nil
}

// awaitAcceptance has no limit for a new cluster, which holds nothing back. Otherwise the time counts from the first
// verification, so that a Job that is briefly unreachable does not extend it.
func (t transition) awaitAcceptance(earlier *mysqlv1.RestorePoint) {
	if earlier == nil || t.restore.Step != mysqlv1.RestorePreparing {
		t.enter(mysqlv1.RestorePreparing, "")
	}
	if t.restore.Name != "" && t.Now.Sub(t.restore.StepTime.Time) > finding.Timeout {
		t.abort(fmt.Sprintf("this was not accepted within %s: %s", finding.Timeout, t.Unaccepted.Message))
		return
	}
	t.askUser()
}
