// SPDX-License-Identifier: Apache-2.0

package audittrail

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/onsi/gomega"
	"github.com/prometheus/client_golang/prometheus"
	toolscache "k8s.io/client-go/tools/cache"
	toolsevents "k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

// replica is one operator replica.
type replica struct {
	clusters, backups handler
	role              *leader.Role
	registry          *prometheus.Registry
	records           []audit.Record
}

func newReplica(t *testing.T) *replica {
	t.Helper()
	r := &replica{role: leader.NewRole(), registry: prometheus.NewRegistry()}
	meter, err := metrics.NewAudit(r.registry)
	if err != nil {
		t.Fatal(err)
	}
	recorder := &audit.Recorder{Clock: clock.RealClock{}, Send: func(record audit.Record) { r.records = append(r.records, record) }}
	w := &Watcher{Recorder: recorder, Metrics: meter, Role: r.role}
	r.clusters, r.backups = handler{w, audit.KindCluster}, handler{w, audit.KindBackup}
	return r
}

func (r *replica) counters(t *testing.T) map[metrics.Change]float64 {
	t.Helper()
	families, err := r.registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	out := map[metrics.Change]float64{}
	for _, family := range families {
		if name := strings.TrimPrefix(family.GetName(), "mysql_operator_"); strings.HasSuffix(name, "_total") {
			for _, m := range family.GetMetric() {
				out[metrics.Change(name)] += m.GetCounter().GetValue()
			}
		}
	}
	return out
}

func (r *replica) each(field func(audit.Record) string) (out []string) {
	for _, record := range r.records {
		out = append(out, field(record))
	}
	return out
}

func id(r audit.Record) string        { return r.ID }
func operation(r audit.Record) string { return r.Operation }

func cluster(generation int64, replicas int32, version string) *mysqlv1.MySQLCluster {
	return &mysqlv1.MySQLCluster{
		Namespace: "shop", Name: "db", UID: "u", Generation: generation,
		Spec: mysqlv1.MySQLClusterSpec{Replicas: &replicas, Version: version},
	}
}

func TestReplicasRecordSameIDsAndOnlyLeaderCounts(t *testing.T) {
	g := gomega.NewWithT(t)
	first, standby := newReplica(t), newReplica(t)
	first.role.Begin()
	backup := &mysqlv1.MySQLBackup{Namespace: "shop", Name: "b", UID: "b"}
	backup.Spec.MySQLClusterRef.Name = "db"
	secret := cluster(4, 5, "9.7.4")
	secret.Annotations = map[string]string{"token": "hunter2"}
	for _, r := range []*replica{first, standby} {
		r.clusters.OnAdd(cluster(1, 3, "8.4.2"), false)
		r.clusters.OnUpdate(cluster(1, 3, "8.4.2"), cluster(1, 3, "8.4.2"))
		r.clusters.OnUpdate(cluster(1, 3, "8.4.2"), cluster(2, 3, "9.7.4"))
		r.clusters.OnUpdate(cluster(2, 3, "9.7.4"), cluster(3, 1, "9.7.4"))
		r.clusters.OnUpdate(cluster(3, 1, "9.7.4"), secret)
		r.backups.OnDelete(toolscache.DeletedFinalStateUnknown{Obj: backup})
	}
	g.Expect(first.each(operation)).To(gomega.Equal([]string{"CREATE", "UPDATE", "UPDATE", "UPDATE", "DELETE"}))
	g.Expect(standby.each(id)).To(gomega.Equal(first.each(id)))
	g.Expect(first.records[1].Old.Version + " " + first.records[1].New.Version).To(gomega.Equal("8.4.2 9.7.4"))
	g.Expect(first.records[3].Changed).To(gomega.Equal([]string{"spec.replicas", "metadata.annotations.token"}))
	g.Expect(json.Marshal(first.records)).NotTo(gomega.ContainSubstring("hunter2"))
	all := func(n float64) map[metrics.Change]float64 {
		return map[metrics.Change]float64{metrics.VersionChange: n, metrics.ScaleIn: n, metrics.BackupDeletion: n}
	}
	g.Expect(first.counters(t)).To(gomega.Equal(all(1)))
	g.Expect(standby.counters(t)).To(gomega.Equal(all(0)))

	first.clusters.OnDelete(secret)
	first.backups.OnDelete(backup)
	g.Expect(first.counters(t)).To(gomega.BeEmpty(), "a deleted cluster has no series")
}

func TestStartupRecordsOnlyUnobservedChanges(t *testing.T) {
	r := newReplica(t)
	for _, observed := range []int64{2, 1} {
		c := cluster(2, 3, "9.7.4")
		c.Status.ObservedGeneration = observed
		r.clusters.OnAdd(c, true)
	}
	r.clusters.OnAdd(cluster(1, 3, "9.7.4"), true)
	gomega.NewWithT(t).Expect(r.each(operation)).To(gomega.Equal([]string{"UPDATE", "CREATE"}))
}

func TestStatusChangesAreRecordedAsActions(t *testing.T) {
	type status = mysqlv1.MySQLClusterStatus
	ha := func(h mysqlv1.HAStatus) status { return status{HA: &h} }
	failed := status{Rollout: &mysqlv1.RolloutStatus{FailedRevision: "bad", LastGoodRevision: "good"}}
	for name, test := range map[string]struct {
		before, after status
		want          []string
	}{
		"bootstrap":  {ha(mysqlv1.HAStatus{}), ha(mysqlv1.HAStatus{Primary: "a"}), nil},
		"restore":    {ha(mysqlv1.HAStatus{Primary: "a"}), ha(mysqlv1.HAStatus{Primary: "b", ClusterUID: "new"}), nil},
		"failover":   {ha(mysqlv1.HAStatus{Primary: "a", Step: "Elect"}), ha(mysqlv1.HAStatus{Primary: "b"}), []string{"Failover a b"}},
		"switchover": {ha(mysqlv1.HAStatus{Primary: "a", Step: "Switchover"}), ha(mysqlv1.HAStatus{Primary: "b"}), []string{"Switchover a b"}},
		"re-clone":   {ha(mysqlv1.HAStatus{}), ha(mysqlv1.HAStatus{Reprovision: &mysqlv1.MemberStatus{Name: "a"}}), []string{"Reclone  "}},
		"rollback":   {status{}, failed, []string{"Rollback bad good"}},
		"no change":  {failed, failed, nil},
	} {
		r, before, after := newReplica(t), cluster(1, 3, ""), cluster(1, 3, "")
		before.Status, after.Status = test.before, test.after
		r.clusters.OnUpdate(before, after)
		got := r.each(func(r audit.Record) string { return r.Operation + " " + r.From + " " + r.To })
		gomega.NewWithT(t).Expect(got).To(gomega.Equal(test.want), name)
	}
}

func TestEventsOfAutomaticActionsAreRecorded(t *testing.T) {
	g := gomega.NewWithT(t)
	r, next := newReplica(t), toolsevents.NewFakeRecorder(3)
	events.NewRecorder(Events{Next: next, Recorder: r.clusters.Recorder}, clock.RealClock{}).Publish(cluster(1, 3, ""), []events.Event{
		events.VolumeGrows("data-db-0", "1Gi", "2Gi"), events.Opened("db-0", 1), events.PodReplaced("db-1", "Duplicate entry 'x'"),
	})
	g.Expect(next.Events).To(gomega.HaveLen(3))
	g.Expect(r.each(func(r audit.Record) string { return r.Operation + ": " + r.Reason })).To(gomega.Equal([]string{
		"VolumeGrows: Expanding PVC data-db-0 from 1Gi to 2Gi", "PodReplaced: Recreating pod db-1",
	}))
}
