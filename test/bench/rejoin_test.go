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
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// TestRejoin prints how long an old primary takes to be in sync again when it has transactions that nobody was told are
// committed, next to a clone of all data, which is what other ways of replication do then. Only the clone may grow with the data.
func TestRejoin(t *testing.T) {
	table := []string{"| data | | fastest | median | slowest |", "|---|---|---|---|---|"}
	for _, megabytes := range []int{64, 1024} {
		t.Run(fmt.Sprint(megabytes, " MiB"), func(t *testing.T) {
			c := cluster(t, namespace(t), "ours", 3, func(s *mysqlv1.MySQLClusterSpec) { s.Storage.Size = resource.MustParse("8Gi") })
			fill(t, c, megabytes)
			var cut, rewound, cloned []time.Duration
			for range runs {
				back, rewind := cutOff(t, c)
				cut, rewound = append(cut, back), append(rewound, rewind)
				cloned = append(cloned, wiped(t, c))
			}
			table = append(table, row(fmt.Sprintf("%d MiB | cut off and back", megabytes), cut),
				row(fmt.Sprintf("%d MiB | of that, the rewind: from the end of mysqld to its start", megabytes), rewound),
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

// lengthenBinlog has the primary begin another binlog and fill three quarters of it, without more data. A rewind reads the last one: that would else
// be as long as what happened to be left of the filling, or next to empty.
func lengthenBinlog(t *testing.T, namespace, primary string) {
	t.Helper()
	const want = 48 << 20 // each row is a megabyte, and is logged as it was and as it is
	out, err := env.SQL(t.Context(), namespace, primary, "FLUSH BINARY LOGS; UPDATE filler.t SET b = REVERSE(b) ORDER BY id LIMIT 24; SHOW BINARY LOG STATUS")
	must(t, err)
	var file string
	var size int
	if _, err := fmt.Sscan(out, &file, &size); err != nil || size < want {
		t.Fatalf("the last binlog is %q, want %d bytes at least: %v", out, want, err)
	}
}

// cutOff cuts the primary off together with a client that goes on writing to it, and returns how long it takes from the end of
// that until the old primary is in sync again, without the transactions that only it has; and how much of that the rewind took. The rest is
// for mysqld: it ended with commits that waited, and reads what was written since its last checkpoint.
func cutOff(t *testing.T, c *mysqlv1.MySQLCluster) (back, rewind time.Duration) {
	t.Helper()
	k := keelson{c}
	old := bystanders{node: operatorsNode(t)}.settle(t, k).Pod // cut off with its node, a single operator would be replaced after five minutes
	lengthenBinlog(t, c.Namespace, old)
	before, err := env.Read(t.Context(), c)
	must(t, err)
	had := lost(t, c, old)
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
		return framework.Whole(now)
	})
	back = time.Since(begin)
	if has := lost(t, c, old); has == had || framework.Incarnation(now, old) != framework.Incarnation(before, old) {
		t.Errorf("%s was not rewound: it has cut %q, and before %q; %+v, before %+v", old, has, had, now.Status.HA, before.Status.HA)
	}
	// This client was the only one that could still be told of a commit by the old primary.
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

// rewindOf returns how long an instance was without mysqld until its data were rewound, by its log since then.
func rewindOf(t *testing.T, namespace, instance string, since time.Time) time.Duration {
	t.Helper()
	pod := &corev1.Pod{}
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: instance}, pod))
	at, err := moments(t.Context(), rewindSteps, since, *pod)
	must(t, err)
	if !slices.IsSortedFunc(at, time.Time.Compare) {
		t.Fatalf("%s: %+v came to pass in another order: %v", instance, rewindSteps, at)
	}
	return at[len(at)-1].Sub(at[0])
}

// lost lists what was ever cut off the binlog of an instance.
func lost(t *testing.T, c *mysqlv1.MySQLCluster, instance string) string {
	t.Helper()
	out, err := env.Execute(t.Context(), framework.Container{Namespace: c.Namespace, Pod: instance, Name: naming.ContainerMySQL}, nil,
		"find", path.Join(naming.PathData, naming.DirManager, naming.DirLost), "-type", "f")
	if err != nil && !strings.Contains(err.Error(), "No such file") {
		t.Fatal(err)
	}
	return out
}

// wiped deletes pod and volume of a replica, and returns how long it takes until another incarnation is in sync.
func wiped(t *testing.T, c *mysqlv1.MySQLCluster) time.Duration {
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
		return framework.Whole(now)
	})
	return time.Since(begin)
}
