// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

var sizeMiB = flag.Int("size.mib", 0, "the size of the data in TestSizeBenchmark")

// sizeTimeout is how long one step may take.
const sizeTimeout = 30 * time.Minute

// sized is a loaded cluster with much more data than memory.
type sized struct {
	loaded
	backup string
	// processes identifies the mysqld of each instance after the previous step.
	processes map[string]string
	times     []string
}

// TestSizeBenchmark prints the time of each step, and fails on a lost write, an unexpected restart or other contents.
func TestSizeBenchmark(t *testing.T) {
	if *sizeMiB == 0 {
		t.Skip("not run: run make bench-size")
	}
	s := &sized{loaded: createLoaded(t, sizedManifest(t, namespace(t))), processes: map[string]string{}}
	defer func() { t.Logf("with %d MiB:\n| Step | Time |\n|---|---|\n%s", *sizeMiB, strings.Join(s.times, "\n")) }()
	s.step(t, "Load the data", func() { s.fill(t) })
	s.step(t, "Clone two replicas, without load", func() {
		changeSpec(t, s.c, func(spec *mysqlv1.MySQLClusterSpec) { spec.Replicas = new(int32(3)) })
		ready(t, s.c, sizeTimeout)
	})
	s.whileBusy(t, func(load *framework.Load) {
		s.step(t, "Back up", func() { s.takeFirstBackup(t) })
		s.step(t, "Replace a replica's lost volume", func() { s.loseVolume(t) })
		s.step(t, "Rolling update", func() { s.update(t) })
		s.guard.allow(isFailover)
		s.step(t, "Fail over, until writes are acknowledged", func() { s.failOver(t, load) })
		s.guard.allow(nil)
	})
	// The clients pause at the target, so that the contents of every table are known. Their second run changes them.
	var want string
	s.step(t, "Compare the instances, without load", func() { want = commonChecksums(t, s.c) })
	moment := s.app.write(t, "SELECT DATE_FORMAT(UTC_TIMESTAMP(6), '%Y-%m-%dT%T.%fZ')")
	archivePast(t, s.c, s.app, moment)
	var restored *mysqlv1.MySQLCluster
	s.whileBusy(t, func(*framework.Load) {
		s.step(t, "Restore to a point in time", func() { restored = s.restore(t, moment) })
	})
	s.step(t, "Compare the restored cluster, without load", func() {
		if got := commonChecksums(t, restored); got != want {
			t.Errorf("the restored cluster holds\n%s\nwant\n%s", got, want)
		}
	})
}

// sizedManifest returns a cluster with one instance.
func sizedManifest(t *testing.T, ns string) *mysqlv1.MySQLCluster {
	t.Helper()
	c := manifest(t, ns, "heavy")
	c.Spec.Replicas = new(int32(1))
	c.Spec.Storage.Size.Add(resource.MustParse(fmt.Sprint(*sizeMiB*2, "Mi")))
	return c
}

// whileBusy is underLoad without the scans of all instances.
func (s *sized) whileBusy(t *testing.T, during func(*framework.Load)) {
	t.Helper()
	s.app.report(t, func(load *framework.Load) {
		workload{s.workload.With("-at-most", "4h")}.runDuring(t, func() { during(load) })
	}, "-pause", "100ms", "-at-most", "4h")
}

// step times some work, and then the wait for full redundancy. The work removes the processes that it ends.
func (s *sized) step(t *testing.T, name string, work func()) {
	t.Helper()
	began := time.Now()
	record := func(name string) {
		row := fmt.Sprintf("| %s | %.0f s |", name, time.Since(began).Seconds())
		s.times, began = append(s.times, row), time.Now()
		t.Log(row)
	}
	work()
	record(name)
	if s.c = ready(t, s.c, sizeTimeout); time.Since(began) > 2*time.Second {
		record("Then, until all instances are in sync")
	}
	for _, i := range s.c.Status.Instances {
		var now string
		eventually(t, heavyTimeout, func() (err error) {
			now, err = processIdentityOf(t.Context(), s.c, i.Name)
			return err
		})
		if before, known := s.processes[i.Name]; known && before != now {
			t.Errorf("%s: %s has restarted unexpectedly", name, i.Name)
		}
		s.processes[i.Name] = now
	}
	s.guard.verify(t.Context()) // the next step may remove a pod with its count of OOM kills
}

// The table bulk.pages has batches of 16 MiB. Four rows fill a page, and half of each is random. The load writes no
// binlogs, because the replicas and the backup are clones.
const (
	bulkBatchMiB = 16
	createBulk   = `SET sql_log_bin = 0, cte_max_recursion_depth = 5000; CREATE DATABASE bulk;
		CREATE TABLE bulk.pages (batch INT, n INT, body VARBINARY(3700), PRIMARY KEY (batch, n)); CREATE TABLE bulk.numbers (n INT PRIMARY KEY);
		INSERT INTO bulk.numbers WITH RECURSIVE s (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < 4096) SELECT n FROM s;`
	insertBulk = `SET sql_log_bin = 0;
		INSERT INTO bulk.pages SELECT %d, n, CONCAT(RANDOM_BYTES(925), RANDOM_BYTES(925), REPEAT('0123456789012345678901234567890123456', 50)) FROM bulk.numbers;`
)

func (s *sized) fill(t *testing.T) {
	t.Helper()
	statements := []string{createBulk}
	for batch := range *sizeMiB / bulkBatchMiB {
		statements = append(statements, fmt.Sprintf(insertBulk, batch))
	}
	for some := range slices.Chunk(statements, 32) {
		mustLocal(t, s.c.Namespace, s.c.Status.HA.Primary, strings.Join(some, ""))
	}
}

func (s *sized) takeFirstBackup(t *testing.T) {
	t.Helper()
	changeSpec(t, s.c, func(spec *mysqlv1.MySQLClusterSpec) { spec.Backup = &mysqlv1.BackupSpec{} })
	var list mysqlv1.MySQLBackupList
	eventually(t, sizeTimeout, func() error {
		if err := env.List(t.Context(), &list, client.InNamespace(s.c.Namespace)); err != nil {
			return err
		}
		if len(list.Items) == 0 || !list.Items[0].Status.Phase.Finished() {
			return fmt.Errorf("the first backup has not finished: %+v", list.Items)
		}
		return nil
	})
	finishes(t, &list.Items[0], mysqlv1.OperationCompleted, "")
	s.backup = list.Items[0].Name
	becomes(t, s.c, sizeTimeout, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, ""})
}

func (s *sized) loseVolume(t *testing.T) {
	t.Helper()
	victim := aReplica(s.c)
	must(t, env.Destroy(t.Context(), s.c.Namespace, victim))
	eventually(t, heavyTimeout, func() error {
		if now, err := env.Read(t.Context(), s.c); err != nil || framework.Healthy(now) != nil {
			return err
		}
		return errors.New("the status does not show the loss")
	})
	ready(t, s.c, sizeTimeout)
	delete(s.processes, victim)
}

func (s *sized) update(t *testing.T) {
	t.Helper()
	start := func() { changeSpec(t, s.c, withVariable("back_log", "77")) }
	expectOneRestartEach(t, s.c, followRolloutFor(t, sizeTimeout, s.c, mysqlv1.ReasonAllUpToDate, start))
	expectVariable(t, s.c, "back_log", "77")
	clear(s.processes)
}

func (s *sized) failOver(t *testing.T, load *framework.Load) {
	t.Helper()
	must(t, load.Mark(t.Context()))
	killMysqld(t, s.c.Namespace, s.c.Status.HA.Primary)
	defer absent(t, s.c, s.c.Status.HA.Primary)() // it would resume its role if the replicas are far behind
	delete(s.processes, s.c.Status.HA.Primary)
	eventually(t, sizeTimeout, func() error {
		now, err := env.Read(t.Context(), s.c)
		if err != nil {
			return err
		}
		return framework.Replaced(s.c, now)
	})
	must(t, load.Flows(guarded(t)))
}

func (s *sized) restore(t *testing.T, moment string) *mysqlv1.MySQLCluster {
	t.Helper()
	c := sizedManifest(t, s.c.Namespace)
	c.Name, c.Spec.Bootstrap = "restored", &mysqlv1.BootstrapSpec{Recovery: &mysqlv1.RecoverySpec{
		BackupRef: &mysqlv1.ObjectReference{Name: s.backup}, Target: &mysqlv1.RecoveryTarget{Time: moment},
	}}
	// On the node of the backup PVC, the Job writes to the instance's volume as it does with an object store.
	archiver, err := taskpod.NewestPod(t.Context(), env, c.Namespace, backuppod.ArchiverSelector(s.c.Name))
	must(t, err)
	c.Spec.Placement.NodeSelector = map[string]string{corev1.LabelHostname: archiver.Spec.NodeName}
	must(t, env.Create(t.Context(), c))
	c = ready(t, c, sizeTimeout)
	t.Logf("restored into PVC %q after %d failed attempts: %+v", c.Status.Restore.PVC, c.Status.Restore.Attempts, c.Status.Origin.Timing)
	return c
}

// commonChecksums returns the checksums of all tables of an idle cluster. It scans each instance once.
func commonChecksums(t *testing.T, c *mysqlv1.MySQLCluster) string {
	t.Helper()
	awaitApplied(t, c, c)
	sums := make([]string, len(c.Status.Instances))
	var scans sync.WaitGroup
	for n, i := range c.Status.Instances {
		scans.Go(func() {
			out, err := env.SQL(guarded(t), c.Namespace, i.Name, contentQuery)
			if _, sums[n], _ = strings.Cut(out, "\n"); err != nil || !strings.Contains(sums[n], "bulk.pages\t") {
				t.Errorf("the checksums of %s are %q: %v", i.Name, sums[n], err)
			}
		})
	}
	scans.Wait()
	if len(slices.Compact(slices.Clone(sums))) != 1 {
		t.Errorf("the instances differ: %q", sums)
	}
	return sums[0]
}
