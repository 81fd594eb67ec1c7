// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"crypto/rand"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
)

const (
	// KindCluster is the kind of the records about a MySQLCluster.
	KindCluster = "MySQLCluster"
	// KindBackup is the kind of the records about a MySQLBackup.
	KindBackup = "MySQLBackup"
	// LogCRName is the log key for the name of the custom resource that a line is about.
	LogCRName = "crName"
)

// Recorder writes audit records. It is safe for concurrent use. A nil Recorder discards them.
type Recorder struct {
	Log   logr.Logger
	Clock clock.PassiveClock
	// Send receives each record after it is logged, and must not block. It is nil if there is no sink.
	Send func(Record)
}

// Action records an automatic action on a MySQLCluster. Call it after the action has been stored or has succeeded.
func (r *Recorder) Action(cluster metav1.Object, a Action) {
	if a.Key == "" {
		a.Key = rand.Text()
	}
	uid := string(cluster.GetUID())
	r.Record(Record{
		ID: ID(uid, string(StageAutomatic), a.Name, a.Key), Stage: StageAutomatic, Operation: a.Name,
		Kind: KindCluster, Namespace: cluster.GetNamespace(), Name: cluster.GetName(), UID: uid, Cluster: cluster.GetName(),
		Instance: a.Instance, From: a.From, To: a.To, Reason: a.Reason,
	})
}

// Record sets the time of a record and writes it.
func (r *Recorder) Record(record Record) {
	if r == nil {
		return
	}
	record.Time = r.Clock.Now().UTC()
	r.Log.Info("Audit record", LogCRName, record.Name, "record", record)
	if r.Send != nil {
		r.Send(record)
	}
}
