// SPDX-License-Identifier: Apache-2.0

package readreplica

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestReadReplicaLagCountsDisconnectedTime(t *testing.T) {
	replica := &wire.Snapshot{Server: &wire.Server{ReceiverDownMilliseconds: time.Minute.Milliseconds()}}
	for uptime, want := range map[time.Duration]time.Duration{time.Second: time.Second, clusterstate.UptimeCap: time.Minute} {
		primary := &wire.Snapshot{Server: &wire.Server{Open: true, UpMilliseconds: uptime.Milliseconds()}}
		if got := readReplicaLag(replica, primary); got != want {
			t.Errorf("lag behind a primary that has been up for %s = %s, want %s", uptime, got, want)
		}
	}
}

func TestReadReplicaVolumeIsReplacedOnlyIfUnusable(t *testing.T) {
	ha := mysqlv1.HAStatus{Bootstrapped: true, ClusterUID: "now", Epoch: 2, Revision: 5}
	quarantined := wire.State_STATE_QUARANTINED
	for name, c := range map[string]struct {
		reported *wire.Snapshot
		unusable bool
	}{
		"empty":             {&wire.Snapshot{}, false},
		"current":           {&wire.Snapshot{Marker: &wire.Marker{Initialized: true, ClusterUid: "now", Epoch: 2, Revision: 5}}, false},
		"before a restore":  {&wire.Snapshot{Marker: &wire.Marker{Initialized: true, ClusterUid: "old", Epoch: 1}}, true},
		"newer than status": {&wire.Snapshot{Marker: &wire.Marker{Initialized: true, ClusterUid: "now", Epoch: 3}}, true},
		"damaged marker":    {&wire.Snapshot{State: quarantined, MysqlVersion: "9.7.4", Why: "damaged"}, true},
		"no mysqld":         {&wire.Snapshot{State: quarantined, Why: "cannot run mysqld"}, false},
		"another series":    {&wire.Snapshot{State: quarantined, MysqlVersion: "9.7.4", Why: naming.AdviceSeriesBack}, false},
	} {
		if why := whyUnusable(ha, c.reported); (why != "") != c.unusable {
			t.Errorf("%s: got %q, want unusable = %t", name, why, c.unusable)
		}
	}
}

func TestReadReplicaGetsTheNewManagerAfterTheMembers(t *testing.T) {
	pod := func(image string) *corev1.Pod {
		out := &corev1.Pod{Spec: corev1.PodSpec{InitContainers: []corev1.Container{{Name: naming.ContainerInstall, Image: image}}}}
		out.Annotations = map[string]string{naming.AnnotationTemplateHash: image}
		return out
	}
	set := &appsv1.StatefulSet{Status: appsv1.StatefulSetStatus{UpdateRevision: "1"}}
	set.Spec.Template = corev1.PodTemplateSpec{ObjectMeta: pod("new").ObjectMeta, Spec: pod("new").Spec}
	for _, test := range []struct {
		mode            mysqlv1.UpdateMode
		member, replica string
		want            bool
	}{
		{mysqlv1.UpdateAutomatic, "new", "old", true},
		{mysqlv1.UpdateAutomatic, "old", "older", false},
		{mysqlv1.UpdateAutomatic, "new", "new", false},
		{"", "new", "old", false},
	} {
		c := &mysqlv1.MySQLCluster{}
		c.Name, c.Spec.Replicas, c.Spec.UpdateStrategy.OperatorUpgrade = "c", new(int32(1)), test.mode
		s := &scope{Cluster: c, Set: set, Pods: map[string]*corev1.Pod{"c-0": pod(test.member)}, readSet: set}
		if got := s.needsNewManager(pod(test.replica)); got != test.want {
			t.Errorf("%+v: got %t", test, got)
		}
	}
}
