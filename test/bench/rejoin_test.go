// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// TestRejoin prints how long an old primary with unacknowledged transactions takes to be in sync again. The baseline is
// a full clone, which other replication setups need in that case. Only the clone time should grow with the data.
func TestRejoin(t *testing.T) {
	table := []string{"| data | | fastest | median | slowest |", "|---|---|---|---|---|"}
	for _, megabytes := range []int{64, 1024} {
		t.Run(fmt.Sprint(megabytes, " MiB"), func(t *testing.T) {
			c := cluster(t, namespace(t), "ours", 3, func(s *mysqlv1.MySQLClusterSpec) { s.Storage.Size = resource.MustParse("8Gi") })
			fill(t, c, megabytes)
			var cut, rewound, cloned []time.Duration
			for range runs {
				back, rewind := measureRewind(t, c)
				cut, rewound = append(cut, back), append(rewound, rewind)
				cloned = append(cloned, measureClone(t, c))
			}
			table = append(table, row(fmt.Sprintf("%d MiB | partitioned and rejoined", megabytes), cut),
				row(fmt.Sprintf("%d MiB | of that, the rewind: from the exit of mysqld to its start", megabytes), rewound),
				row(fmt.Sprintf("%d MiB | volume lost (clone)", megabytes), cloned))
		})
	}
	fmt.Println(title(t, "Until an instance that was lost is in sync again") + "\n" + strings.Join(table, "\n"))
}

// fill writes to the cluster, and waits until every instance has all of it.
func fill(t *testing.T, c *mysqlv1.MySQLCluster, megabytes int) {
	t.Helper()
	must(t, env.Fill(t.Context(), c, megabytes))
	now, err := env.Read(t.Context(), c)
	must(t, err)
	for _, m := range now.Status.HA.InSync {
		eventually(t, func() error {
			got, err := env.SQL(t.Context(), c.Namespace, m.Name, "SELECT COUNT(*) FROM filler.t")
			if err == nil && got != fmt.Sprint(megabytes) {
				err = fmt.Errorf("%s has %s of %d rows", m.Name, got, megabytes)
			}
			return err
		})
	}
}

// lengthenBinlog starts a new binlog on the primary and fills three quarters of it without adding data. A rewind reads
// the last binlog, whose size would otherwise vary between runs.
func lengthenBinlog(t *testing.T, namespace, primary string) {
	t.Helper()
	const want = 48 << 20 // each row is a megabyte, and its before and after images are logged
	out, err := env.SQL(t.Context(), namespace, primary, "FLUSH BINARY LOGS; UPDATE filler.t SET b = REVERSE(b) ORDER BY id LIMIT 24; SHOW BINARY LOG STATUS")
	must(t, err)
	var file string
	var size int
	if _, err := fmt.Sscan(out, &file, &size); err != nil || size < want {
		t.Fatalf("the last binlog is %q, want %d bytes at least: %v", out, want, err)
	}
}

// measureRewind partitions the primary together with a client that keeps writing to it. It returns the time from
// healing the partition until the old primary is in sync again, and the part of that time spent on the rewind. The
// remainder is mysqld's crash recovery.
func measureRewind(t *testing.T, c *mysqlv1.MySQLCluster) (back, rewind time.Duration) {
	t.Helper()
	k := keelson{c}
	// On the partitioned node, a single operator pod would be replaced only after five minutes.
	old := observers{node: operatorsNode(t)}.settle(t, k).Pod
	lengthenBinlog(t, c.Namespace, old)
	before, err := env.Read(t.Context(), c)
	must(t, err)
	had := truncatedFiles(t, c, old)
	node, err := env.Node(t.Context(), c.Namespace, old)
	must(t, err)
	pod := env.Application(c.Namespace, "client", k.secret())
	pod.Spec.NodeName = node
	from, err := env.Run(t.Context(), pod)
	must(t, err)
	load, err := env.Load(t.Context(), from, "-host", k.hosts())
	must(t, err)
	must(t, load.Flows(t.Context()))
	heal, err := framework.Partition(t.Context(), node)
	must(t, err)
	eventually(t, func() error { _, err := k.primary(t.Context(), framework.Container{Pod: old}); return err })
	begin := time.Now()
	must(t, heal())
	var now *mysqlv1.MySQLCluster
	eventually(t, func() error {
		if now, err = env.Read(t.Context(), c); err != nil {
			return err
		}
		return framework.Healthy(now)
	})
	back = time.Since(begin)
	if has := truncatedFiles(t, c, old); has == had || framework.Incarnation(now, old) != framework.Incarnation(before, old) {
		t.Errorf("%s was not rewound: truncated files are %q, were %q; %+v, before %+v", old, has, had, now.Status.HA, before.Status.HA)
	}
	// Only this client could still get an acknowledgement from the old primary.
	got, err := load.Report(t.Context())
	must(t, err)
	if err := got.Check(); err != nil {
		t.Errorf("the client beside the old primary: %v", err)
	}
	must(t, env.Delete(t.Context(), pod))
	eventually(t, func() error {
		if err := env.Get(t.Context(), client.ObjectKeyFromObject(pod), pod); client.IgnoreNotFound(err) != nil || err == nil {
			return errors.Join(errors.New("the client's pod is still there"), err)
		}
		return nil
	})
	return back, rewindOf(t, c.Namespace, old, begin)
}

// rewindOf returns, from an instance's log, how long its mysqld was stopped for the rewind.
func rewindOf(t *testing.T, namespace, instance string, since time.Time) time.Duration {
	t.Helper()
	pod := &corev1.Pod{}
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: instance}, pod))
	at, err := stepTimes(t.Context(), rewindSteps, since, *pod)
	must(t, err)
	if !slices.IsSortedFunc(at, time.Time.Compare) {
		t.Fatalf("%s: %+v happened in a different order: %v", instance, rewindSteps, at)
	}
	return at[len(at)-1].Sub(at[0])
}

// truncatedFiles lists the files with the transactions that were truncated from an instance's binlog.
func truncatedFiles(t *testing.T, c *mysqlv1.MySQLCluster, instance string) string {
	t.Helper()
	out, err := env.Execute(t.Context(), framework.Container{Namespace: c.Namespace, Pod: instance, Name: naming.ContainerMySQL}, nil,
		"find", path.Join(naming.PathData, naming.DirManager, naming.DirLost), "-type", "f")
	if err != nil && !strings.Contains(err.Error(), "No such file") {
		t.Fatal(err)
	}
	return out
}

// measureClone deletes a replica's pod and PVC, and returns the time until a new incarnation is in sync.
func measureClone(t *testing.T, c *mysqlv1.MySQLCluster) time.Duration {
	t.Helper()
	before, err := env.Read(t.Context(), c)
	must(t, err)
	replica := another(framework.Container{Pod: before.Status.HA.Primary}).Pod
	begin := time.Now()
	must(t, env.Wipe(t.Context(), c.Namespace, replica))
	eventually(t, func() error {
		now, err := env.Read(t.Context(), c)
		if err != nil {
			return err
		}
		if framework.Incarnation(now, replica) == framework.Incarnation(before, replica) {
			return errors.New(replica + " has not been lost yet")
		}
		return framework.Healthy(now)
	})
	return time.Since(begin)
}
