// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

const (
	// largeTable is about 90 MiB: more than the buffer pool of 512Mi, and less than that of 768Mi.
	largeTable, smallTable = 400_000, 10_000
	mainBounds             = `"reads":{"maxReplicas":1},"resources":{"max":{"memory":"768Mi"}}`
)

// mainStimuli are the three phases of the main scenario.
type mainStimuli struct {
	*piloted

	rw, ro *framework.Sysbench
}

func newMainStimuli(t *testing.T, replicas int32) mainStimuli {
	t.Helper()
	p := newPiloted(t, replicas, nil)
	return mainStimuli{p, p.prepare(largeTable), p.sysbench(naming.ServiceRO, largeTable)}
}

// useIndex starts the query that dropIndex slows down. It runs only after the other loads, because on two cores they
// would raise its baseline to the time of a table scan. For the same reason it looks up only the lowest keys, whose
// pages stay in the buffer pool.
func (m mainStimuli) useIndex() {
	m.start(m.sysbench(naming.ServiceRW, smallTable), "select_random_points", "--rate=2", "--rand-type=uniform")
}

func (m mainStimuli) missThePool() (stop func()) {
	return m.start(m.rw, "oltp_point_select", "--rate=500", "--rand-type=uniform", "--threads=2")
}

func (m mainStimuli) read() (stop func()) {
	return m.start(m.ro, "oltp_read_only", "--rate=40", "--range_size=200", "--threads=6", "--time=5")
}

func (m mainStimuli) dropIndex() {
	m.awaitExecutions(160)
	mustLocal(m.t, m.c.Namespace, m.c.Status.HA.Primary, "DROP INDEX k_1 ON app.sbtest1")
	m.awaitRecommendation("QuerySlower", "sbtest1")
	m.awaitRecommendation("CostlyQuery", "sbtest1")
	c := meta.FindStatusCondition(read(m.t, m.c).Status.Conditions, string(mysqlv1.ConditionPerformanceNormal))
	if c == nil || c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, "sbtest1") {
		m.t.Errorf("PerformanceNormal does not name the query: %+v", c)
	}
}

// The cluster grows its memory, adds and removes a read replica and reports a slow query. It restarts the operator, so
// it does not run in parallel with other tests.
func TestAutopilotMain(t *testing.T) {
	m := newMainStimuli(t, 3)
	m.whileWriting(func() {
		stop := m.missThePool()
		m.configure(`{"mode":"Auto",` + mainBounds + `}`)
		m.await("the verification", func(s mysqlv1.AutopilotStatus) bool {
			return len(s.History) > 0 || s.Action != nil && s.Action.Phase == mysqlv1.AutopilotVerifying
		})
		replaceOperatorPod(t)
		m.logf("restarted the operator")
		m.awaitResults("BufferPoolMisses 768Mi Kept")
		stop()
		expectMemoryLimit(t, m.c, "768Mi")
		expectVariable(t, m.c, "innodb_buffer_pool_size", "100663296")

		stop = m.read()
		m.awaitResults("BufferPoolMisses 768Mi Kept", "HighReadLoad 1 Kept")
		added := naming.ReadReplica(m.c.Name, 0)
		if got := mustLocal(t, m.c.Namespace, added, "SELECT @@innodb_buffer_pool_size"); got != "100663296" {
			t.Errorf("the buffer pool of %s has %s bytes", added, got)
		}
		stop()

		m.useIndex()
		m.awaitResults("BufferPoolMisses 768Mi Kept", "HighReadLoad 1 Kept", "LowReadLoad 0 Kept")
		if list := read(t, m.c).Status.ReadReplicas; len(list) > 0 {
			t.Errorf("read replicas: %+v", list)
		}
		m.dropIndex()
	})
	m.expectUndisturbed()
	m.expectSameRoles()
	if got := m.countEvents("AutopilotStarted"); got != 3 {
		t.Errorf("%d actions were started, want 3", got)
	}
}

// replaceOperatorPod deletes the leader's pod and waits for another leader.
func replaceOperatorPod(t *testing.T) {
	t.Helper()
	before, err := env.Leader(t.Context())
	must(t, err)
	name, _, _ := strings.Cut(before, "_")
	must(t, env.Delete(t.Context(), &corev1.Pod{Namespace: naming.OperatorNamespace, Name: name}))
	eventually(t, 3*time.Minute, func() error {
		now, err := env.Leader(t.Context())
		if err == nil && (now == "" || now == before) {
			err = errors.New("there is no new leader")
		}
		return err
	})
}

// The load of the main scenario only results in recommendations.
func TestAutopilotRecommend(t *testing.T) {
	t.Parallel()
	m := newMainStimuli(t, 2)
	m.configure(`{"mode":"Recommend",` + mainBounds + `}`)
	m.whileWriting(func() {
		stop := m.missThePool()
		m.awaitRecommendation("BufferPoolMisses", `{"spec":{"resources":{"limits":{"memory":"768Mi"}}}}`)
		stop()
		stop = m.read()
		m.awaitRecommendation("HighReadLoad", `{"spec":{"readReplicas":1}}`)
		stop()
		m.useIndex()
		m.dropIndex()
	})
	expectMemoryLimit(t, m.c, "512Mi")
	expectVariable(t, m.c, "innodb_buffer_pool_size", "67108864")
	if s := m.status(); s.Action != nil || len(s.History)+len(read(t, m.c).Status.ReadReplicas)+m.countEvents("AutopilotStarted") > 0 {
		t.Errorf("the autopilot acted: %+v", s)
	}
	m.expectUndisturbed()
	m.expectSameRoles()
}

// awaitExecutions waits until select_random_points has run often enough to have a baseline.
func (m mainStimuli) awaitExecutions(count int) {
	query := fmt.Sprintf("SELECT MAX(COUNT_EXECUTE) >= %d FROM performance_schema.prepared_statements_instances WHERE SQL_TEXT LIKE '%%k IN%%'", count)
	eventually(m.t, autopilotTimeout, func() error {
		if mustLocal(m.t, m.c.Namespace, m.c.Status.HA.Primary, "DO SLEEP(3); "+query) != "1" {
			return fmt.Errorf("the query has run fewer than %d times", count)
		}
		return nil
	})
}

// A light load with brief bursts causes nothing, although every job is permitted.
func TestAutopilotControl(t *testing.T) {
	t.Parallel()
	p := newPiloted(t, 2, func(s *mysqlv1.MySQLClusterSpec) {
		s.Resources.Requests[corev1.ResourceCPU], s.Storage.Size = resource.MustParse("400m"), resource.MustParse("3Gi")
		s.Autopilot.Mode = mysqlv1.AutopilotOff
	})
	load := p.prepare(smallTable)
	p.configure(`{"mode":"Auto","reads":{"maxReplicas":1},"resources":{"max":{"cpu":"1","memory":"1Gi"}},"tuning":{},"placement":{},
		"guard":{"users":["app"],"maxQueryTime":"60s","maxIdleInTransaction":"5m"}}`)
	for range 4 {
		for _, options := range [][]string{{"--rate=10", "--time=57"}, {"--rate=100", "--time=3", "--threads=4"}} {
			_, err := load.Run(t.Context(), "oltp_read_write", options...)
			must(t, err)
		}
	}
	// Every action, kill and recommendation leaves an event.
	if s := read(t, p.c).Status.Autopilot; s != nil || p.countEvents("AutopilotRecommends")+p.countEvents("AutopilotStarted") > 0 {
		t.Errorf("status.autopilot was written, and is %+v; %d recommendations", s, p.countEvents("AutopilotRecommends"))
	}
	must(t, framework.Is(read(t, p.c), mysqlv1.ConditionPerformanceNormal, metav1.ConditionTrue, mysqlv1.ReasonWithinBaseline))
	p.expectUndisturbed()
	p.expectSameRoles()
}

// A read replica that no client uses is removed again.
func TestAutopilotRevert(t *testing.T) {
	t.Parallel()
	p := newPiloted(t, 2, nil)
	p.prepare(smallTable)
	p.whileWriting(func() {
		p.start(p.sysbench(naming.ServiceRO, smallTable), "oltp_read_only", "--rate=30", "--range_size=300", "--threads=2")
		p.configure(`{"mode":"Auto","reads":{"maxReplicas":1}}`)
		p.awaitResults("HighReadLoad 1 Reverted")
	})
	p.awaitRecommendation("ChangeReverted", "connection lifetime")
	if list := read(t, p.c).Status.ReadReplicas; len(list) > 0 {
		t.Errorf("read replicas: %+v", list)
	}
	p.expectUndisturbed()
	p.expectSameRoles()
}

// The CPU rises under a load that saturates its limit, and falls when the load stops.
func TestAutopilotCPU(t *testing.T) {
	t.Parallel()
	p := newPiloted(t, 1, func(s *mysqlv1.MySQLClusterSpec) {
		s.Resources.Requests, s.Resources.Limits[corev1.ResourceCPU] = nil, resource.MustParse("250m")
	})
	expectLimit := func(want string) {
		list, err := pods(t.Context(), p.c)
		must(t, err)
		status := list[p.c.Status.HA.Primary].Status
		if got := status.ContainerStatuses[0].Resources.Limits.Cpu().String(); got != want || status.QOSClass != corev1.PodQOSGuaranteed {
			t.Errorf("the CPU limit is %s (%s), want %s", got, status.QOSClass, want)
		}
	}
	load := p.prepare(smallTable)
	p.whileWriting(func() {
		stop := p.start(load, "oltp_read_only", "--range_size=5000", "--point_selects=0", "--threads=2")
		p.configure(`{"mode":"Auto","resources":{"max":{"cpu":"330m"}}}`)
		p.awaitResults("HighCPUUse 330m Kept")
		expectLimit("330m")
		stop()
		p.awaitResults("HighCPUUse 330m Kept", "LowCPUUse 250m Kept")
		expectLimit("250m")
	})
	p.expectUndisturbed()
}

// The redo log doubles when pages are flushed more slowly than they are changed. A low innodb_io_capacity stands for a
// slow volume, and wide rows fill the redo log with little CPU time.
func TestAutopilotTuning(t *testing.T) {
	t.Parallel()
	p := newPiloted(t, 1, func(s *mysqlv1.MySQLClusterSpec) {
		s.Storage.Size, s.Resources.Limits[corev1.ResourceMemory] = resource.MustParse("4Gi"), resource.MustParse("700Mi")
		s.MySQL.Config = map[string]string{"innodb_io_capacity": "100", "innodb_io_capacity_max": "100"}
		ownVolumes(s)
	})
	primary := p.c.Status.HA.Primary
	mustLocal(t, p.c.Namespace, primary, `CREATE TABLE app.wide (id INT PRIMARY KEY, v VARBINARY(7000));
		INSERT INTO app.wide WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 79)
		SELECT a.i * 80 + b.i, REPEAT('a', 7000) FROM n a, n b`)
	var statements strings.Builder
	for part := range 64 {
		fmt.Fprintf(&statements, "UPDATE app.wide SET v = REPEAT(RANDOM_BYTES(10), 700) WHERE id BETWEEN %d AND %d; DO SLEEP(0.1);", part*100, part*100+99)
	}
	p.whileWriting(func() {
		ctx, stop := context.WithCancel(t.Context())
		var writer sync.WaitGroup
		defer writer.Wait()
		defer stop()
		writer.Go(func() {
			for ctx.Err() == nil {
				if _, err := env.SQL(ctx, p.c.Namespace, primary, statements.String()); err != nil && ctx.Err() == nil {
					t.Errorf("write: %v", err)
					return
				}
			}
		})
		// The verification must compare with a writer that the redo log already throttles.
		p.awaitRecommendation("RedoLogFull", `{"innodb_redo_log_capacity":"256M"}`)
		p.configure(`{"mode":"Auto","tuning":{}}`)
		p.awaitResults("RedoLogFull 256Mi Kept")
	})
	expectVariable(t, p.c, "innodb_redo_log_capacity", "268435456")
	p.expectUndisturbed()
}

// A slow disk under the primary causes one switchover.
func TestAutopilotPlacement(t *testing.T) {
	t.Parallel()
	p := newPiloted(t, 2, func(s *mysqlv1.MySQLClusterSpec) {
		ownVolumes(s)
		s.Switchover.Timeout = &metav1.Duration{Duration: 30 * time.Second} // each commit takes 2.5 s on the slow disk
	})
	p.configure(`{"mode":"Auto","placement":{}}`)
	p.whileWriting(func() {
		fast := delayWrites(t, p.c, p.c.Status.HA.Primary)
		p.awaitResults("PrimaryDiskSlow " + aReplica(p.c) + " Kept")
		fast()
	})
	if got := read(t, p.c).Status.HA; got.Primary != aReplica(p.c) || p.countEvents("AutopilotStarted") != 1 {
		t.Errorf("%d actions resulted in %+v", p.countEvents("AutopilotStarted"), got)
	}
	p.expectUndisturbed()
}

// A resize that exceeds a quota is reverted and results in a recommendation.
func TestAutopilotQuota(t *testing.T) {
	t.Parallel()
	p := newPiloted(t, 1, nil)
	quota := &corev1.ResourceQuota{
		Namespace: p.c.Namespace, Name: "cpu",
		Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{corev1.ResourceRequestsCPU: resource.MustParse("60m")}},
	}
	must(t, env.Create(t.Context(), quota))
	eventually(t, time.Minute, func() error {
		err := env.Get(t.Context(), client.ObjectKeyFromObject(quota), quota)
		if err == nil && len(quota.Status.Used) == 0 {
			err = errors.New("the quota is not in force")
		}
		return err
	})
	p.start(p.prepare(smallTable), "oltp_read_only", "--rate=20", "--range_size=1000")
	p.configure(`{"mode":"Auto","resources":{"max":{"cpu":"75m"}}}`)
	p.awaitResults("HighCPUUse 75m Reverted")
	p.awaitRecommendation("ChangeReverted", "exceeded quota")
	p.expectUndisturbed()
}
