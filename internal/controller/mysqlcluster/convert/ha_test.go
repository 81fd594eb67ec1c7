// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"reflect"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestHAStatusRoundTrips(t *testing.T) {
	at := metav1.NewMicroTime(time.Date(2026, 1, 1, 0, 0, 0, 250_000_000, time.UTC))
	ha := mysqlv1.HAStatus{
		ClusterUID: "u", Bootstrapping: "c-0", Bootstrapped: true, Epoch: 2, Revision: 7, Primary: "c-1",
		Joining: []mysqlv1.MemberStatus{{Name: "c-2", Incarnation: "e"}}, Kept: []mysqlv1.MemberStatus{{Name: "c-3", Incarnation: "f"}},
		StepDeadline: &at, RestUntil: &at, RestCause: "Hang", Resting: []mysqlv1.RestStatus{{Instance: "c-4", Until: at}}, Target: "c-0", Answered: "r",
		AbortedSwitchovers: 2,
		Watermark:          "00000000-0000-0000-0000-000000000002:1-9",
		InSync:             []mysqlv1.MemberStatus{{Name: "c-0", Incarnation: "a"}, {Name: "c-1", Incarnation: "b"}},
		MinInSync:          2, Opened: true, Following: true, Step: "Reprovision", Reprovision: &mysqlv1.MemberStatus{Name: "c-2", Incarnation: "d"},
		Discarded: "00000000-0000-0000-0000-000000000001:1-3",
	}
	for value, i := reflect.ValueOf(ha), 0; i < value.NumField(); i++ {
		if value.Field(i).IsZero() {
			t.Errorf("%s is not tried", value.Type().Field(i).Name)
		}
	}
	if diff := cmp.Diff(ha, HAFromPlanner(HAToPlanner(ha))); diff != "" {
		t.Errorf("a field is lost (-before +after):\n%s", diff)
	}
}

func TestPrimaryStaysOpenWhileAReplicaIsRecloned(t *testing.T) {
	for step, want := range map[string]bool{"": true, "Reprovision": true, "Switchover": false, "Elect": false} {
		if got := StaysOpen(mysqlv1.HAStatus{Opened: true, Step: step}); got != want {
			t.Errorf("step %q: got %t, want %t", step, got, want)
		}
		if StaysOpen(mysqlv1.HAStatus{Step: step}) {
			t.Errorf("step %q: a primary that has not opened counts as open", step)
		}
	}
}
