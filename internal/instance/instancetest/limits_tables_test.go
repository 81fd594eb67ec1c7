// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package instancetest

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

var manyTables = flag.Int("tables", 20000, "number of tables that no clone can hold at 1Gi")

// tablesWorld returns a cluster of running instances at 1Gi with full buffer pools, and one that is not started.
func tablesWorld(t *testing.T, running int) *world {
	t.Helper()
	w := unbuiltLimitedWorld(t, 0, []int64{1024, 1024, 1024}[:running+1]...)
	for _, n := range w.instances {
		n.setup.Sampling = true
	}
	w.build(running)
	w.commits("filling the pool", createBulk, insertBulk(mycnf.DivideMemory(1<<30, nil).Pool>>20))
	return w
}

// createTables creates tables of 22 columns, in groups of ten that have foreign keys to the first.
func (w *world) createTables(count int) {
	const batch = 2000
	var columns strings.Builder
	for i := range 20 {
		fmt.Fprintf(&columns, ", c%d VARCHAR(50)", i)
	}
	for first := 0; first < count && !w.t.Failed(); first += batch {
		var statements []string
		for i := first; i < min(first+batch, count); i++ {
			statements = append(statements, fmt.Sprintf("CREATE TABLE t%d (id INT PRIMARY KEY, parent INT%s, FOREIGN KEY (parent) REFERENCES t%d (id))",
				i, &columns, i-i%10))
		}
		w.commits(fmt.Sprintf("creating %d tables", first+len(statements)), statements...)
	}
}

// survivesStep is survives for work that has its own timeouts.
func (w *world) survivesStep(what string, work func()) {
	w.t.Helper()
	w.survives(what, func(context.Context) { work() })
}

func (k tasks) tryBackup(donor string, method plan.Method) (status task.Status) {
	t := k.base
	t.Kind, t.Backup = task.KindBackup, &task.Backup{ID: strings.ToLower(string(method)) + "-" + donor, Method: method, Donors: []string{donor}}
	k.w.survivesStep(fmt.Sprintf("%s backup of %s", method, donor), func() { status = k.run(t) })
	return status
}

func (k tasks) expectBackup(donor string, method plan.Method) {
	k.w.t.Helper()
	if failure := k.tryBackup(donor, method).Error; failure != "" {
		k.w.t.Errorf("%s backup of %s: %s", method, donor, failure)
	}
}

// resize changes the memory limit of a running container.
func (n *node) resize(mebibytes int64) {
	file := filepath.Join(string(n.setup.Paths.Cgroup), "memory.max")
	if !layout.Exists(file) {
		file = filepath.Join(string(n.setup.Paths.Cgroup), "memory", "memory.limit_in_bytes")
	}
	n.w.must(os.WriteFile(file, []byte(strconv.FormatInt(mebibytes<<20, 10)), 0o600))
}

// proposedLimit returns the memory limit that a refusal names.
func (w *world) proposedLimit(refusal string) int64 {
	w.t.Helper()
	w.t.Log(refusal)
	found := regexp.MustCompile(`needs about \d+ MiB .* raise the memory limit of the cluster to (\d+)Mi`).FindStringSubmatch(refusal)
	if found == nil {
		w.t.Fatalf("the refusal %q does not name the memory that is needed", refusal)
	}
	mebibytes, err := strconv.ParseInt(found[1], 10, 64)
	w.must(err)
	return mebibytes
}

// scaleOut repeats the command to clone the primary, as the operator does, until it is accepted. It returns the result.
func (w *world) scaleOut(name string) (result *wire.Snapshot) {
	peakMiB := w.survives("cloning "+name, func(ctx context.Context) {
		w.eventually("the command is accepted", func() bool {
			_, err := w.pool.Clone(ctx, w.instances[name].key(), w.cloneOrder(w.ha.primary, ""))
			return err == nil
		})
		w.await(name, "it is cloned", inState(wire.State_STATE_CLONING))
		for again := time.Tick(100 * time.Millisecond); ctx.Err() == nil; <-again {
			if result = w.snapshot(name); result.GetState() == wire.State_STATE_EMPTY || result.GetState() == wire.State_STATE_RUNNING {
				return
			}
		}
	})
	if result.GetState() != wire.State_STATE_RUNNING {
		return result
	}
	// Beyond this, clients are interrupted, and a few more tables would get the donor killed.
	if most := w.instances[w.ha.primary].setup.Paths.Cgroup.MemoryLimit() >> 20 / 16 * 15; peakMiB[w.ha.primary] > most {
		w.t.Errorf("the donor used %d MiB, want at most %d", peakMiB[w.ha.primary], most)
	}
	return result
}

func (w *world) expectScaleOut(name string) {
	w.t.Helper()
	if got := w.scaleOut(name); got.GetState() != wire.State_STATE_RUNNING {
		w.t.Fatalf("%s is %s: %s", name, got.GetState(), got.GetWhy())
	}
	w.learn(name)
	w.grow(name)
}

// A pass opens every table on servers that have opened none. It ends, or says that it waits for memory.
func TestLimitsHoldAPassOverTwentyThousandTables(t *testing.T) {
	v := &verifier{world: tablesWorld(t, 2)}
	v.createTables(*manyTables)
	for _, name := range v.ha.inSync {
		n := v.instances[name]
		n.kill()
		v.must(os.Remove(n.setup.Paths.PIDFile())) // otherwise it starts with a reduced pool
		n.start()
		v.await(name, "it reports", func(*wire.Snapshot) bool { return true })
	}
	v.openAll()
	v.commits("filling the pool again", "TRUNCATE bulk", insertBulk(mycnf.DivideMemory(1<<30, nil).Pool>>20))
	v.direct(&wire.VerificationOrder{Request: "all"})
	v.survives("a pass of the comparison", func(ctx context.Context) {
		for again := time.Tick(100 * time.Millisecond); ctx.Err() == nil; <-again {
			r := v.snapshot(v.ha.primary).GetVerification()
			waits := len(r.GetReplicas()) > 0 && strings.Contains(r.GetReplicas()[0].GetWaiting(), "short of memory")
			if r.GetAnswered() == "all" || waits && r.GetPercent() > 0 {
				v.t.Log(r)
				v.expect(r)
				return
			}
		}
		v.t.Errorf("the pass has not ended: %v", v.snapshot(v.ha.primary).GetVerification())
	})
	v.commits("writing after the pass", "INSERT INTO t1 (id) VALUES (1)")
	v.t.Log("buffer pool:", v.instances["db-0"].variables("innodb_buffer_pool_size"))
}

func TestLimitsMakeRoomForTheFirstClone(t *testing.T) {
	w := tablesWorld(t, 1)
	w.createTables(6000)
	w.instances["db-1"].start()
	w.awaitEmpty("db-1")
	w.expectScaleOut("db-1")
	w.volumeTasks().expectBackup("db-1", plan.Physical)

	// With glibc, the donor keeps the memory of the clone, so its pool returns only under a larger limit.
	donor := w.instances["db-0"]
	donor.resize(2048)
	w.eventually("the pool has its normal size", func() bool {
		return donor.variables("innodb_buffer_pool_size") == strconv.FormatInt(mycnf.DivideMemory(2<<30, nil).Pool, 10)
	})
}

func TestLimitsHoldTwentyThousandTables(t *testing.T) {
	w := tablesWorld(t, 2)
	w.createTables(*manyTables)
	v := &verifier{world: w, interval: time.Second} // so that a background pass is always due
	v.direct(&wire.VerificationOrder{})
	k := w.snapshotter()
	w.survivesStep("a snapshot", func() { k.take("snapshot", "db-1", func() {}) })
	k.expectBackup("db-1", plan.Logical)
	w.commits("applying beside what the backup has loaded", "INSERT INTO t1 (id) VALUES (1)")
	if used := w.instances["db-1"].setup.Paths.Cgroup.MemoryInUse() >> 20; used > 1024/32*31 {
		t.Errorf("the replica uses %d MiB", used)
	}
	k.expectBackup("db-1", plan.Incremental)
	refused := k.tryBackup("db-1", plan.Physical)
	if w.proposedLimit(refused.Error); !refused.Permanent {
		t.Error("the refused backup would be retried")
	}
	k.expectBackup("db-0", plan.Physical) // only the first clone of a mysqld needs much memory

	w.survivesStep("a failover", func() {
		w.instances["db-0"].kill()
		w.stopReceivers("db-1")
		w.promote("db-1")
		w.connect("db-1").exec("INSERT INTO t0 (id) VALUES (1)")
	})
	v.direct(&wire.VerificationOrder{})

	w.instances["db-2"].start()
	w.awaitEmpty("db-2")
	for _, lacking := range []string{"db-1", "db-2"} {
		result := w.scaleOut("db-2")
		if !result.GetCloneLacksMemory() {
			t.Errorf("db-2 does not report that %s lacks memory", lacking)
		}
		w.instances[lacking].resize(w.proposedLimit(result.GetWhy()))
	}
	w.expectScaleOut("db-2")
	w.admin("db-2").expect("SELECT COUNT(*) FROM app.t0", "1")
}

func TestLimitsAbortALeaseWhenMemoryRunsOut(t *testing.T) {
	w := unbuiltLimitedWorld(t, 0, 1024)
	n := w.instances["db-0"]
	n.install(map[string]string{"innodb_buffer_pool_size": "192M"})
	w.build(1)
	ctx, cancel := context.WithTimeout(t.Context(), 2*waitTimeout)
	defer cancel()
	lease, err := w.dial("db-0", instanceIdentity("db-1")).LendClone(ctx, &wire.LendCloneRequest{Recipient: "db-1"})
	w.must(err)
	_, err = lease.Recv()
	w.must(err)
	w.commits("filling the pool", createBulk, insertBulk(192))
	w.survivesStep("a limit that leaves less than the margin", func() {
		n.resize(n.setup.Paths.Cgroup.MemoryInUse()>>20 + 24)
		if _, err := lease.Recv(); err == nil || !strings.Contains(err.Error(), "a clone was aborted, because the donor used") {
			t.Errorf("the lease ends with %v", err)
		}
		n.resize(1024)
	})
}
