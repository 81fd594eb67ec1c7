// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/golden"
)

const source = "3e11fa47-71ca-11e1-9e33-c80aa9429562"

var now = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func ago(d time.Duration) metav1.Time { return metav1.NewTime(now.Add(-d)) }

func in(d time.Duration) *metav1.MicroTime {
	at := metav1.NewMicroTime(now.Add(d))
	return &at
}

// healthy returns a healthy cluster of three.
func healthy() *mysqlv1.MySQLCluster {
	c := &mysqlv1.MySQLCluster{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "orders", UID: "uid-1", Generation: 2},
		Spec:       mysqlv1.MySQLClusterSpec{Replicas: new(int32(3))},
		Status: mysqlv1.MySQLClusterStatus{
			ObservedGeneration: 2, Phase: "Running", Replicas: 3, ReadyReplicas: 3, Primary: "orders-0",
			HA: &mysqlv1.HAStatus{
				Bootstrapped: true, Epoch: 1, Primary: "orders-0", Opened: true, MinInSync: 2,
				InSync: []mysqlv1.MemberStatus{{Name: "orders-0"}, {Name: "orders-2"}, {Name: "orders-1"}},
			},
			Instances: []mysqlv1.InstanceStatus{
				{Name: "orders-0", Role: "primary", InSync: true, Ready: true, State: "Running", Node: "node1", GTID: source + ":1-1200"},
				{Name: "orders-1", Role: "replica", InSync: true, Ready: true, State: "Running", Node: "node2", GTID: "="},
				{Name: "orders-2", Role: "replica", InSync: true, Ready: true, State: "Running", Node: "node3", GTID: "-" + source + ":1199-1200"},
			},
		},
	}
	set(c, mysqlv1.ConditionAvailable, metav1.ConditionTrue, "PrimaryOpen", "orders-0 accepts writes")
	set(c, mysqlv1.ConditionDegraded, metav1.ConditionFalse, "AllInstancesReady", "all instances are healthy")
	set(c, mysqlv1.ConditionDurable, metav1.ConditionTrue, "InSync", "3 in sync, 2 required: orders-0, orders-1, orders-2")
	set(c, mysqlv1.ConditionPaused, metav1.ConditionFalse, "NotPaused", "the operator is reconciling the cluster")
	set(c, mysqlv1.ConditionProgressing, metav1.ConditionFalse, "Steady", "no changes are in progress")
	set(c, mysqlv1.ConditionReady, metav1.ConditionTrue, "AllInstancesReady", "3 of 3 instances are Ready")
	set(c, mysqlv1.ConditionUpToDate, metav1.ConditionTrue, "AllUpToDate", "all instances match the spec")
	return c
}

func set(c *mysqlv1.MySQLCluster, t mysqlv1.ConditionType, status metav1.ConditionStatus, reason, message string) {
	next := metav1.Condition{Type: string(t), Status: status, Reason: reason, Message: message, LastTransitionTime: ago(90 * time.Second)}
	for i, old := range c.Status.Conditions {
		if old.Type == next.Type {
			c.Status.Conditions[i] = next
			return
		}
	}
	c.Status.Conditions = append(c.Status.Conditions, next)
}

// switching is on the way from orders-0 to orders-1, with orders-2 gone.
func switching() *mysqlv1.MySQLCluster {
	c := healthy()
	c.Status.Phase = "Degraded"
	c.Annotations = map[string]string{naming.AnnotationPromote: `{"id":"r1","object":"uid-1","instance":"orders-1"}`}
	ha := c.Status.HA
	ha.InSync, ha.Step, ha.Target, ha.StepDeadline = ha.InSync[:1:1], "Switchover", "orders-1", in(3*time.Second)
	ha.InSync = append(ha.InSync, mysqlv1.MemberStatus{Name: "orders-1"})
	ha.RestUntil = in(20 * time.Second)
	ha.Resting = []mysqlv1.RestStatus{{Instance: "orders-2", Until: *in(40 * time.Second)}, {Instance: "orders-1", Until: *in(-time.Second)}}
	c.Status.Instances[2] = mysqlv1.InstanceStatus{Name: "orders-2", Why: "its pod does not exist"}
	c.Status.Decisions = []mysqlv1.DecisionStatus{
		{Time: *in(-time.Hour), Reason: "ReplicaJoined", Because: []string{"left out, as it is the sixth last"}, Epoch: 1},
		{
			Time: *in(-time.Hour), Reason: "ElectingPrimary", Because: []string{"orders-1 is Down"}, Epoch: 2, Primary: "orders-1",
			Instances: []mysqlv1.DecisionInstanceStatus{{Name: "orders-0", Said: "what was said earlier"}},
		},
		{
			Time: *in(-time.Hour), Reason: "PromotingPrimary", Because: []string{"orders-0 holds every acknowledged write"}, Epoch: 3, Primary: "orders-0",
			Instances: []mysqlv1.DecisionInstanceStatus{
				{Name: "orders-0", Said: "Running as Replica of epoch 2, GTIDs ="},
				{Name: "orders-1", Said: "Down as Primary of epoch 1, GTIDs " + source + ":1-1200"},
				{Name: "orders-2", Said: "Running as Replica of epoch 2, GTIDs -" + source + ":1200", Refused: "orders-2 has not stopped receiving yet"},
			},
		},
		{Time: *in(-time.Hour), Reason: "Opening", Because: []string{"all that orders-0 has is on orders-0, orders-1, orders-2"}, Epoch: 3},
		{Time: *in(-2 * time.Minute), Reason: "ReplicaLost", Because: []string{"orders-2 is silent", "the step is overdue"}, Epoch: 3},
		{
			Time: *in(-2 * time.Second), Reason: "SwitchingOver", Because: []string{"orders-1 becomes primary: it was asked for"}, Epoch: 3,
			Instances: []mysqlv1.DecisionInstanceStatus{{Name: "orders-2", Said: "what is said of no election", Refused: "orders-2 is not in sync"}},
		},
	}
	set(c, mysqlv1.ConditionProgressing, metav1.ConditionTrue, "SwitchingOver", "orders-1 becomes primary: it was asked for")
	set(c, mysqlv1.ConditionReady, metav1.ConditionFalse, "InstancesNotReady", "not Ready: orders-2: its pod does not exist")
	set(c, mysqlv1.ConditionDegraded, metav1.ConditionTrue, "InstancesNotReady", "not Ready: orders-2: its pod does not exist")
	return c
}

// lost returns a cluster with no instance that can be promoted.
func lost() *mysqlv1.MySQLCluster {
	c := healthy()
	c.Status.Phase = "Unavailable"
	c.Generation = 3
	c.Status.HA.InSync = c.Status.HA.InSync[:1]
	c.Status.Instances[2].Why = "has data of another cluster"
	const message = "the data of orders-0 is gone; not orders-1: it is not in sync"
	set(c, mysqlv1.ConditionAvailable, metav1.ConditionFalse, "PrimaryLost", message)
	set(c, mysqlv1.ConditionReady, metav1.ConditionFalse, "PrimaryLost", message)
	set(c, mysqlv1.ConditionProgressing, metav1.ConditionFalse, "PrimaryLost", message)
	set(c, mysqlv1.ConditionDurable, metav1.ConditionFalse, "TooFewInSync", "1 in sync, 2 required: orders-0")
	return c
}

func event(age time.Duration, kind, reason, message string) corev1.Event {
	return corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: "shop", Name: strings.ToLower(reason)},
		InvolvedObject: corev1.ObjectReference{UID: "uid-1"}, EventTime: *in(-age), Type: kind, Reason: reason, Message: message,
	}
}

func TestStatusAndWhyOutput(t *testing.T) {
	events := []corev1.Event{
		event(time.Hour, "Normal", "Opened", "orders-0 accepts writes"),
		event(2*time.Minute, "Warning", "LeftInSync", "orders-2 left the in-sync set"),
	}
	clusters := map[string]*mysqlv1.MySQLCluster{
		"healthy": healthy(), "switching": switching(), "lost": lost(),
		"new": {ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "orders", Generation: 1}},
	}
	wanted := map[string]bool{}
	for name, c := range clusters {
		for command, text := range map[string]string{"status": renderStatus(c, liveCounts{}), "why": renderWhy(c, liveCounts{}, events, now)} {
			file := filepath.Join("testdata", name+"."+command+".golden.txt")
			wanted[file] = true
			golden.Compare(t, file, []byte(text+"\n"))
		}
	}
	golden.NoOrphans(t, "testdata", wanted)
}

// These problems appear only in the Degraded condition, and `why` must still show them.
func TestWhyShowsDegradedOnlyReasons(t *testing.T) {
	for _, reason := range []string{"VolumeClaimDeleted", "InstanceHangs", "ReplicationBroken", "VolumeAlmostFull", "DiskSlow", "OutOfMemory"} {
		c := healthy()
		set(c, mysqlv1.ConditionDegraded, metav1.ConditionTrue, reason, "something is with orders-1")
		if text := renderWhy(c, liveCounts{}, nil, now); !strings.Contains(text, "something is with orders-1") || strings.Contains(text, "No action is needed") {
			t.Errorf("%s: why says:\n%s", reason, text)
		}
	}
}

func TestTruncatedGTIDSetSize(t *testing.T) {
	tests := map[string]string{
		"=":                          "=",
		source + ":1-10":             "10",
		"-" + source + ":5-6":        "-2",
		"-" + source + ":5-6 +x:1":   "-2 +?",
		source + ":1-10:20-3…":       "10…",
		source + ":1-10," + "4e11f…": "10…",
		"3e11…":                      "…",
		"":                           "",
	}
	for give, want := range tests {
		if got := transactions(give); got != want {
			t.Errorf("transactions(%q) = %q, want %q", give, got, want)
		}
	}
}

func TestEveryRemedyIsForAReasonThatExists(t *testing.T) {
	for reason := range remedies() {
		if meaning(mysqlv1.ConditionAvailable, string(reason)) == "" {
			t.Errorf("no reason is called %s", reason)
		}
	}
}

func TestAReasonOfTwoMeaningsIsExplainedByItsCondition(t *testing.T) {
	available := meaning(mysqlv1.ConditionAvailable, "TooFewInSync")
	durable := meaning(mysqlv1.ConditionDurable, "TooFewInSync")
	if !strings.HasPrefix(available, "Writes are blocked") || !strings.HasPrefix(durable, "Fewer than minInSync") {
		t.Errorf("Available: %q; Durable: %q", available, durable)
	}
}

func TestWhyDoesNotSuggestDataLossForASeriesMismatch(t *testing.T) {
	const suggestion = "$ kubectl mysql promote -n shop orders INSTANCE --accept-data-loss"
	mustContain(t, renderWhy(lost(), liveCounts{}, nil, now), suggestion)
	byInstance, byCondition := lost(), lost()
	byInstance.Status.Instances[0].Reasons = []string{"SeriesRefused"}
	set(byCondition, mysqlv1.ConditionUpToDate, metav1.ConditionFalse, "SeriesRefused", "any text")
	for _, c := range []*mysqlv1.MySQLCluster{byInstance, byCondition} {
		if text := renderWhy(c, liveCounts{}, nil, now); strings.Contains(text, suggestion) {
			t.Errorf("why suggests accepting data loss:\n%s", text)
		}
	}
}

func TestWhyShowsARestoreThatWaitsForAcceptance(t *testing.T) {
	c := healthy()
	c.Status.Restore = &mysqlv1.ClusterRestoreStatus{Name: "undo", Finding: "tables-1", Message: "run: kubectl annotate accept=tables-1"}
	mustContain(t, renderWhy(c, liveCounts{}, nil, now), "its restore waits for you: run: kubectl annotate accept=tables-1")
}
