// SPDX-License-Identifier: Apache-2.0

package plugintest

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// Source is the server UUID in the GTID sets.
const Source = "3e11fa47-71ca-11e1-9e33-c80aa9429562"

// Now is the time at which the commands run.
var Now = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func ago(d time.Duration) metav1.Time { return metav1.NewTime(Now.Add(-d)) }

func in(d time.Duration) *metav1.MicroTime {
	at := metav1.NewMicroTime(Now.Add(d))
	return &at
}

// Healthy returns a healthy cluster of three.
func Healthy() *mysqlv1.MySQLCluster {
	c := &mysqlv1.MySQLCluster{
		Namespace: "shop", Name: "orders", UID: "uid-1", Generation: 2,
		Spec: mysqlv1.MySQLClusterSpec{Replicas: new(int32(3))},
		Status: mysqlv1.MySQLClusterStatus{
			ObservedGeneration: 2, Phase: "Running", Replicas: 3, ReadyReplicas: 3, Primary: "orders-0",
			HA: &mysqlv1.HAStatus{
				Bootstrapped: true, Epoch: 1, Primary: "orders-0", Opened: true, MinInSync: 2,
				InSync: []mysqlv1.MemberStatus{{Name: "orders-0"}, {Name: "orders-2"}, {Name: "orders-1"}},
			},
			Instances: []mysqlv1.InstanceStatus{
				{Name: "orders-0", Role: "primary", InSync: true, Ready: true, State: "Running", Node: "node1", GTID: Source + ":1-1200"},
				{Name: "orders-1", Role: "replica", InSync: true, Ready: true, State: "Running", Node: "node2", GTID: "="},
				{Name: "orders-2", Role: "replica", InSync: true, Ready: true, State: "Running", Node: "node3", GTID: "-" + Source + ":1199-1200"},
			},
		},
	}
	SetCondition(c, mysqlv1.ConditionAvailable, metav1.ConditionTrue, "PrimaryOpen", "orders-0 accepts writes")
	SetCondition(c, mysqlv1.ConditionDegraded, metav1.ConditionFalse, "AllInstancesReady", "all instances are healthy")
	SetCondition(c, mysqlv1.ConditionDurable, metav1.ConditionTrue, "InSync", "3 in sync, 2 required: orders-0, orders-1, orders-2")
	SetCondition(c, mysqlv1.ConditionPaused, metav1.ConditionFalse, "NotPaused", "the operator is reconciling the cluster")
	SetCondition(c, mysqlv1.ConditionProgressing, metav1.ConditionFalse, "Steady", "no changes are in progress")
	SetCondition(c, mysqlv1.ConditionReady, metav1.ConditionTrue, "AllInstancesReady", "3 of 3 instances are Ready")
	SetCondition(c, mysqlv1.ConditionUpToDate, metav1.ConditionTrue, "AllUpToDate", "all instances match the spec")
	return c
}

// SetCondition sets a condition that changed 90 seconds ago.
func SetCondition(c *mysqlv1.MySQLCluster, t mysqlv1.ConditionType, status metav1.ConditionStatus, reason, message string) {
	next := metav1.Condition{Type: string(t), Status: status, Reason: reason, Message: message, LastTransitionTime: ago(90 * time.Second)}
	for i, old := range c.Status.Conditions {
		if old.Type == next.Type {
			c.Status.Conditions[i] = next
			return
		}
	}
	c.Status.Conditions = append(c.Status.Conditions, next)
}

// Switching is on the way from orders-0 to orders-1, with orders-2 gone.
func Switching() *mysqlv1.MySQLCluster {
	c := Healthy()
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
				{Name: "orders-1", Said: "Down as Primary of epoch 1, GTIDs " + Source + ":1-1200"},
				{Name: "orders-2", Said: "Running as Replica of epoch 2, GTIDs -" + Source + ":1200", Refused: "orders-2 has not stopped receiving yet"},
			},
		},
		{Time: *in(-time.Hour), Reason: "Opening", Because: []string{"all that orders-0 has is on orders-0, orders-1, orders-2"}, Epoch: 3},
		{Time: *in(-2 * time.Minute), Reason: "ReplicaLost", Because: []string{"orders-2 is silent", "the step is overdue"}, Epoch: 3},
		{
			Time: *in(-2 * time.Second), Reason: "SwitchingOver", Because: []string{"orders-1 becomes primary: it was asked for"}, Epoch: 3,
			Instances: []mysqlv1.DecisionInstanceStatus{{Name: "orders-2", Said: "what is said of no election", Refused: "orders-2 is not in sync"}},
		},
	}
	SetCondition(c, mysqlv1.ConditionProgressing, metav1.ConditionTrue, "SwitchingOver", "orders-1 becomes primary: it was asked for")
	SetCondition(c, mysqlv1.ConditionReady, metav1.ConditionFalse, "InstancesNotReady", "not Ready: orders-2: its pod does not exist")
	SetCondition(c, mysqlv1.ConditionDegraded, metav1.ConditionTrue, "InstancesNotReady", "not Ready: orders-2: its pod does not exist")
	return c
}

// Event returns an event of the cluster.
func Event(age time.Duration, kind, reason, message string) corev1.Event {
	return corev1.Event{
		Namespace: "shop", Name: strings.ToLower(reason),
		InvolvedObject: corev1.ObjectReference{UID: "uid-1"}, EventTime: *in(-age), Type: kind, Reason: reason, Message: message,
	}
}

// Pods returns a cluster and a Ready pod for each of its instances.
func Pods(c *mysqlv1.MySQLCluster) []client.Object {
	list := []client.Object{c}
	for _, name := range cli.InstanceNames(c) {
		list = append(list, NewPod(name, "old-"+name, corev1.ConditionTrue))
	}
	return list
}

// NewPod returns a pod of the cluster.
func NewPod(name, uid string, ready corev1.ConditionStatus) *corev1.Pod {
	return &corev1.Pod{
		Namespace: "shop", Name: name, UID: types.UID(uid), Labels: map[string]string{naming.LabelCluster: "orders"},
		Status: corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: ready}}},
	}
}

// BackedUp returns a healthy cluster with backups and a recoverable range.
func BackedUp() *mysqlv1.MySQLCluster {
	c := Healthy()
	c.Spec.DeletionPolicy, c.Spec.Storage.Size = mysqlv1.DeletionDelete, resource.MustParse("10Gi")
	c.Spec.Backup = &mysqlv1.BackupSpec{
		RetentionDays: 30, StoragePath: "s3://backups/prod",
		EncryptionSecretRef: &mysqlv1.ObjectReference{Name: "key"},
	}
	c.Status.Backup = &mysqlv1.ClusterBackupStatus{
		LastSuccessfulTime: new(ago(time.Hour)), NextScheduleTime: new(ago(-23 * time.Hour)),
		RecoverableFrom: new(ago(48 * time.Hour)), RecoverableTo: new(ago(time.Minute)),
	}
	return c
}

// StandbySite returns a delayed standby.
func StandbySite() *mysqlv1.MySQLCluster {
	c, term := Healthy(), mysqlv1.SiteTerm{Site: "east", Term: 3}
	c.Spec.Sites = &mysqlv1.SitesSpec{
		Group: "orders", Self: "west", Primary: term, Peers: []mysqlv1.SitePeer{{Name: "east"}}, Delay: &metav1.Duration{Duration: time.Minute},
	}
	c.Status.HA.Following = true
	c.Status.Sites = &mysqlv1.SitesStatus{
		Role: mysqlv1.SiteStandby, PeerRole: mysqlv1.SitePrimary, Primary: term, Transport: "Archive",
		ContactTime: new(ago(4 * time.Second)), LagSeconds: new(int64(62)), MissingTransactions: new(int64(1200)),
	}
	SetCondition(c, mysqlv1.ConditionSitesReady, metav1.ConditionTrue, "StandbySite", "site west follows site east by archive")
	return c
}

// WithRollout returns a healthy cluster with status.rollout.
func WithRollout(status mysqlv1.RolloutStatus) *mysqlv1.MySQLCluster {
	c := Healthy()
	c.Status.Rollout = &status
	return c
}
