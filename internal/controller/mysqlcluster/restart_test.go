// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// requestRestart writes the annotation that `kubectl mysql restart` writes.
func (e *env) requestRestart(r mysqlv1.RestartRequest) {
	e.t.Helper()
	value, err := json.Marshal(r)
	e.must(err)
	e.edit(func(c *mysqlv1.MySQLCluster) {
		metav1.SetMetaDataAnnotation(&c.ObjectMeta, naming.AnnotationRestart, string(value))
	})
}

// restartRequest returns a valid request for the current pod of an instance.
func (e *env) restartRequest(id, instance string) mysqlv1.RestartRequest {
	e.t.Helper()
	return mysqlv1.RestartRequest{
		ID: id, Object: string(e.get().UID), Instance: instance, Pod: string(e.podUIDs()[instance]),
		Time: metav1.NewTime(e.clock.Now()),
	}
}

// checkRestart sends a request and checks which pods are replaced and which events mention the request.
func (e *env) checkRestart(r mysqlv1.RestartRequest, wantReplaced, wantEvents []string) {
	e.t.Helper()
	before := e.podUIDs()
	e.requestRestart(r)
	e.mustSettle()
	var replaced []string
	for name, uid := range e.podUIDs() {
		if uid != before[name] {
			replaced = append(replaced, name)
		}
	}
	recorded := slices.DeleteFunc(drainEvents(e), func(text string) bool { return !strings.Contains(text, "Request "+r.ID) })
	if !slices.Equal(replaced, wantReplaced) || !slices.Equal(recorded, wantEvents) {
		e.t.Errorf("request %s replaced %q with events %q, want %q with %q", r.ID, replaced, recorded, wantReplaced, wantEvents)
	}
	if _, pending := e.get().Annotations[naming.AnnotationRestart]; pending != (r.Object != string(e.get().UID)) {
		e.t.Errorf("request %s: annotation present = %t", r.ID, pending)
	}
}

func TestRestartRequestDeletesItsPodOnce(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	first := e.restartRequest("r1", "c-2")
	e.checkRestart(first, []string{"c-2"}, []string{"Normal PodRestarted Request r1: restarting c-2"})
	e.checkRestart(first, nil, nil)

	copied := e.restartRequest("r2", "c-1")
	copied.Object = "another cluster"
	e.checkRestart(copied, nil, nil)

	e.checkRestart(e.restartRequest("r3", "c-0"), []string{"c-0"}, []string{"Normal PodRestarted Request r3: restarting c-0"})
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
}

func TestRestartRequestIsRefusedIfOldOrWithoutTime(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	for id, at := range map[string]time.Time{"old": e.clock.Now().Add(-6 * time.Minute), "undated": {}} {
		r := e.restartRequest(id, "c-1")
		r.Time = metav1.NewTime(at)
		e.checkRestart(r, nil, []string{"Warning RequestRefused Request " + id + ": c-1 was not restarted: the request is " +
			"more than five minutes old or has no valid time; check the client's clock and send it again"})
	}
}

func TestRestartRequestIsRefusedWhileAnotherInstanceIsDown(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.edit(func(c *mysqlv1.MySQLCluster) {
		c.Annotations = map[string]string{naming.AnnotationFence("c-2"): string(c.UID)}
	})
	e.mustSettle()
	e.checkRestart(e.restartRequest("r1", "c-1"), nil, []string{
		"Warning RequestRefused Request r1: c-1 was not restarted: c-2 is fenced, and two instances are never restarted at once",
	})
}
