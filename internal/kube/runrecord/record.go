// SPDX-License-Identifier: Apache-2.0

package runrecord

import (
	"encoding/json"
	"reflect"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// record is the value of naming.AnnotationRun.
type record struct {
	// UID is that of the object which ran. It stays the same in recreated objects.
	UID types.UID `json:"uid"`
	// Name tells a recreated object from a new one that was copied from it.
	Name string `json:"name"`
	// Status is set once the run has finished.
	Status json.RawMessage `json:"status,omitempty"`
}

// read returns the record of an object, or the one that a new object gets. A damaged record has no UID, so it counts as
// an unfinished run of another object.
func read(object client.Object) record {
	var r record
	switch text, found := object.GetAnnotations()[naming.AnnotationRun]; {
	case isRunning(object):
		return record{UID: object.GetUID(), Name: object.GetName()}
	case found && (json.Unmarshal([]byte(text), &r) != nil || r.Name == ""):
		return record{Name: object.GetName()}
	case r.Name != object.GetName():
		return record{UID: object.GetUID(), Name: object.GetName()}
	}
	return r
}

// isRunning reports whether this very object has started a run, which a record that is applied onto it must not end. A
// status that a tool has restored started before the object was created.
func isRunning(object client.Object) bool {
	s := statusOf(object)
	return !s.phase.Finished() && s.start != nil && !s.start.Time.Before(object.GetCreationTimestamp().Time)
}

// RunUID returns the UID of the object that ran, which is not its own if it was recreated.
func RunUID(object client.Object) types.UID { return read(object).UID }

// Outdated reports whether Sync has something to write.
func Outdated(object client.Object) bool {
	return lacksResult(object) || encode(object) != object.GetAnnotations()[naming.AnnotationRun]
}

// lacksResult reports whether an object must not run although its status says that it has not finished.
func lacksResult(object client.Object) bool {
	r := read(object)
	return !statusOf(object).phase.Finished() && (r.Status != nil || r.UID != object.GetUID())
}

//nolint:errchkjson // the status was decoded from JSON
func encode(object client.Object) string {
	r := read(object)
	if s := statusOf(object); s.phase.Finished() {
		r.Status, _ = json.Marshal(s.whole)
	}
	text, _ := json.Marshal(r)
	return string(text)
}

// status points to the fields that the three kinds share.
type status struct {
	whole      any
	phase      *mysqlv1.OperationPhase
	start      *metav1.Time
	completion **metav1.Time
	conditions *[]metav1.Condition
	failure    mysqlv1.Reason
}

func statusOf(object client.Object) status {
	switch o := object.(type) {
	case *mysqlv1.MySQLBackup:
		return status{&o.Status, &o.Status.Phase, o.Status.StartTime, &o.Status.CompletionTime, &o.Status.Conditions, mysqlv1.ReasonBackupFailed}
	case *mysqlv1.MySQLRestore:
		return status{&o.Status, &o.Status.Phase, o.Status.StartTime, &o.Status.CompletionTime, &o.Status.Conditions, mysqlv1.ReasonRestoreFailed}
	case *mysqlv1.MySQLTableRestore:
		return status{&o.Status, &o.Status.Phase, o.Status.StartTime, &o.Status.CompletionTime, &o.Status.Conditions, mysqlv1.ReasonRestoreFailed}
	}
	return status{phase: new(mysqlv1.OperationCompleted)} // other kinds have no run to repeat
}

func (s status) clear() { reflect.ValueOf(s.whole).Elem().SetZero() }

// adoptResult gives an object the recorded status, or fails it if there is none.
func adoptResult(object client.Object, now time.Time) {
	s := statusOf(object)
	if s.clear(); json.Unmarshal(read(object).Status, s.whole) != nil || !s.phase.Finished() {
		fail(object, now)
	}
	const notRepeated = "was not run again"
	if c := meta.FindStatusCondition(*s.conditions, string(mysqlv1.ConditionComplete)); c != nil && !strings.Contains(c.Message, notRepeated) {
		c.Message = "this object was recreated, and " + notRepeated + "; the earlier result: " + c.Message
	}
	for i := range *s.conditions {
		(*s.conditions)[i].ObservedGeneration = object.GetGeneration()
	}
}

func fail(object client.Object, now time.Time) {
	s := statusOf(object)
	s.clear()
	*s.phase, *s.completion = mysqlv1.OperationFailed, new(metav1.NewTime(now))
	*s.conditions = kube.SetCondition(nil, kube.Condition{
		Type: mysqlv1.ConditionComplete, Status: metav1.ConditionFalse, Reason: s.failure,
		Message: "this object was recreated from one whose result is unknown, and was not run again; check the cluster, and " +
			"to run it, delete it and create it without the annotation " + naming.AnnotationRun,
	}, object.GetGeneration(), now)
}
