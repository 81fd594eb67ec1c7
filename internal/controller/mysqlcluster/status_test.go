// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

func TestConditionEventMessages(t *testing.T) {
	condition := func(value metav1.ConditionStatus, reason mysqlv1.Reason, message string) metav1.Condition {
		return metav1.Condition{Type: string(mysqlv1.ConditionAvailable), Status: value, Reason: string(reason), Message: message}
	}
	open := condition(metav1.ConditionTrue, mysqlv1.ReasonPrimaryOpen, "c-0 accepts writes")
	silent := condition(metav1.ConditionUnknown, mysqlv1.ReasonPrimaryUnreachable, "c-0 does not answer")
	closed := condition(metav1.ConditionFalse, "PrimaryDown", "mysqld of c-0 does not run")
	tests := map[string]struct {
		before []metav1.Condition
		after  metav1.Condition
		want   []string
	}{
		"it is lost":                        {[]metav1.Condition{open}, closed, []string{"Not Available: mysqld of c-0 does not run"}},
		"it becomes unknown":                {[]metav1.Condition{open}, silent, []string{"Available is unknown: c-0 does not answer"}},
		"it comes back":                     {[]metav1.Condition{closed}, open, []string{"Now Available: c-0 accepts writes"}},
		"it is known again":                 {[]metav1.Condition{silent}, open, []string{"Now Available: c-0 accepts writes"}},
		"the first time":                    {nil, open, nil},
		"nothing changed":                   {[]metav1.Condition{open}, open, nil},
		"it was not so and is not so still": {[]metav1.Condition{silent}, closed, nil},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, e := range conditionEvents(test.before, []metav1.Condition{test.after}) {
				got = append(got, e.Note)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("events mismatch (-want +got):\n%s", diff)
			}
		})
	}
}

// Kubernetes restarts the container immediately, so nothing else would explain the resulting failover.
func TestOutOfMemoryIsReported(t *testing.T) {
	now := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	killed := func(reason string, ago time.Duration) string {
		end := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: reason, FinishedAt: metav1.NewTime(now.Add(-ago))}}
		return outOfMemory(&corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: "mysql", LastTerminationState: end}}}}, nil, now)
	}
	if got := killed("OOMKilled", time.Minute); !strings.Contains(got, "out of memory at 11:59 UTC: raise spec.resources.limits.memory") {
		t.Errorf("it says %q", got)
	}
	if got := killed("OOMKilled", 2*time.Hour) + killed("Error", time.Minute) + outOfMemory(nil, nil, now); got != "" {
		t.Errorf("it says %q of what is long over, of another end, or of no pod", got)
	}
	// The kernel may kill only mysqld, which the kubelet does not report.
	if got := outOfMemory(&corev1.Pod{}, &wire.Snapshot{OutOfMemoryAt: now.Add(-time.Minute).Unix()}, now); !strings.Contains(got, "container mysql ran out of memory at 11:59 UTC") {
		t.Errorf("it says %q of a mysqld that was killed alone", got)
	}
}

func TestDifferenceOfSetsIsShown(t *testing.T) {
	const u = "00000000-0000-0000-0000-000000000001"
	primary := gtid.MustParse(u + ":1-10")
	for text, want := range map[string]string{
		u + ":1-10": "=", u + ":1-8": "-" + u + ":9-10", u + ":1-11": "+" + u + ":11",
	} {
		if got := describeDifference(primary, gtid.MustParse(text), true); got != want {
			t.Errorf("describeDifference(%s) = %q, want %q", text, got, want)
		}
	}
	// A healthy replica's report may be newer than that of a busy primary.
	if got := describeDifference(primary, gtid.MustParse(u+":1-11"), false); got != "=" {
		t.Errorf("a replica that is newer than the primary's report differs by %q, want =", got)
	}
}

// MySQL rejects a longer password for a replication user (error 3056).
func TestAMemberPasswordIsNotTooLongForReplication(t *testing.T) {
	got := memberPassword([]byte("key"), planner.Member{Name: "c-0", Incarnation: "a"})
	if len(got) != 32 {
		t.Errorf("%q has %d characters, want 32", got, len(got))
	}
	if other := memberPassword([]byte("key"), planner.Member{Name: "c-0", Incarnation: "b"}); other == got {
		t.Error("two incarnations share a password")
	}
}
