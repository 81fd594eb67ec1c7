// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// ask requests a promotion, as `kubectl mysql promote` does.
func (e *env) ask(r mysqlv1.PromoteRequest) {
	e.t.Helper()
	value, err := json.Marshal(r)
	e.must(err)
	e.edit(func(c *mysqlv1.MySQLCluster) {
		c.Annotations = map[string]string{naming.AnnotationPromote: string(value)}
	})
}

// request requests a promotion and returns the resulting events.
func (e *env) request(r mysqlv1.PromoteRequest) []string {
	e.t.Helper()
	e.ask(r)
	e.mustSettle()
	return slices.DeleteFunc(drainEvents(e), func(text string) bool { return !strings.Contains(text, "Request "+r.ID) })
}

func TestEventsReportPrimaryAndInSyncChanges(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	expectEvents := func(want ...string) {
		t.Helper()
		e.mustSettle()
		recorded := drainEvents(e)
		for _, begin := range want {
			if !slices.ContainsFunc(recorded, func(text string) bool { return strings.HasPrefix(text, begin) }) {
				t.Errorf("the events are %q, want one that begins with %q", recorded, begin)
			}
		}
	}
	e.ask(mysqlv1.PromoteRequest{ID: "r1", Object: string(e.get().UID), Instance: "c-1"})
	expectEvents("Normal PrimaryChanged Primary changed from c-0 to c-1 (epoch ", "Normal Opened c-1 accepts writes (epoch ",
		"Normal SwitchoverStarted Closing c-0 (epoch ")
	e.edit(func(c *mysqlv1.MySQLCluster) {
		c.Annotations = map[string]string{naming.AnnotationFence("c-2"): string(c.UID)}
	})
	expectEvents("Warning LeftInSync c-2 left the in-sync set")
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Annotations = nil })
	expectEvents("Normal JoinedInSync c-2 joined the in-sync set")
}

func TestAbortedSwitchoverHasAnEvent(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.ask(mysqlv1.PromoteRequest{ID: "r", Object: string(e.get().UID), Instance: "c-1"})
	e.must(e.reconcile())
	e.wipe("c-1")
	e.mustSettle()
	if got := e.recordedEvents("Warning SwitchoverAborted The switchover to c-1 was aborted"); len(got) != 1 {
		t.Errorf("the events are %q, want one", got)
	}
}

func TestInstanceIsFencedWhileRequested(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	annotate := func(instance, value string) {
		e.edit(func(c *mysqlv1.MySQLCluster) {
			c.Annotations = map[string]string{naming.AnnotationFence(instance): value}
		})
		e.mustSettle()
	}
	instance := func(n int) mysqlv1.InstanceStatus { return e.get().Status.Instances[n] }

	annotate("c-2", "copied with a manifest")
	if i := instance(2); i.State != "Running" || !i.InSync {
		t.Errorf("an annotation that was meant for another object changed c-2 to %+v", i)
	}
	annotate("c-2", string(e.get().UID))
	if i := instance(2); i.State != "Fenced" || i.InSync || i.Why != "fenced by request" {
		t.Errorf("c-2 is %+v, want it fenced", i)
	}
	e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionTrue, mysqlv1.ReasonPrimaryOpen)
	e.mustBe(mysqlv1.ConditionProgressing, metav1.ConditionFalse, "InstanceFenced")

	// This also unfences c-2. The primary switches over before it is stopped.
	annotate("c-0", string(e.get().UID))
	if i, ha := instance(0), e.get().Status.HA; i.State != "Fenced" || ha.Primary == "c-0" || len(ha.InSync) != 2 {
		t.Errorf("c-0 is %+v, and the state %+v; want it fenced, and another primary", i, ha)
	}
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Annotations = nil })
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
}

func TestPromoteRequestResultIsRecorded(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	uid := string(e.get().UID)
	tests := []struct {
		give     mysqlv1.PromoteRequest
		recorded []string
		primary  string
	}{
		{mysqlv1.PromoteRequest{ID: "r1", Object: uid, Instance: "c-1"}, []string{"Normal RequestDone Request r1: c-1 is the primary"}, "c-1"},
		{
			mysqlv1.PromoteRequest{ID: "r2", Object: uid, Instance: "c-7"},
			[]string{"Warning RequestRefused Request r2: c-7 was not promoted: there is no instance c-7"},
			"c-1",
		},
		{
			mysqlv1.PromoteRequest{ID: "r3", Object: uid, Instance: "c-2", AcceptDataLoss: true},
			[]string{"Warning RequestRefused Request r3: c-2 was not promoted: c-1 has not failed"},
			"c-1",
		},
		{mysqlv1.PromoteRequest{ID: "r4", Object: "copied with a manifest", Instance: "c-2"}, nil, "c-1"},
		// The result of this request could not be stored, which would block all other decisions.
		{mysqlv1.PromoteRequest{ID: strings.Repeat("r", 65), Object: uid, Instance: "c-2", AcceptDataLoss: true}, nil, "c-1"},
	}
	for _, test := range tests {
		recorded := e.request(test.give)
		now := e.get()
		if primary := now.Status.HA.Primary; !slices.Equal(recorded, test.recorded) || primary != test.primary {
			t.Errorf("request %+v: events %q, want %q; primary %s, want %s", test.give, recorded, test.recorded, primary, test.primary)
		}
		// If the status is lost, for example by a restore, a request that accepts data loss must not run again.
		if _, stands := now.Annotations[naming.AnnotationPromote]; stands != (test.recorded == nil) {
			t.Errorf("request %+v: it still stands: %v", test.give, stands)
		}
	}
}
