// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"flag"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

var wayBackTime = flag.Duration("heavy.wayback", 5*time.Minute, "how long the heavy workload runs between an upgrade and its return")

func TestHeavyUpgradeFrom84To97(t *testing.T) { upgradesAndReturns(t, "8.4.2", "9.7.4") }

func TestHeavyUpgradeFrom80To84(t *testing.T) { upgradesAndReturns(t, "8.0.32", "8.4.2") }

func upgradesAndReturns(t *testing.T, earlier, later string) {
	needsVersions(t, earlier, later)
	c := manifest(t, namespace(t), "heavy")
	c.Spec.Version = earlier
	l := createLoaded(t, c).throughRouter(t)
	// The workload has no update that cascades through two levels.
	l.app.write(t, `CREATE TABLE sites (id INT PRIMARY KEY);
		CREATE TABLE racks (site INT, n INT, PRIMARY KEY (site, n), FOREIGN KEY (site) REFERENCES sites (id) ON UPDATE CASCADE);
		CREATE TABLE hosts (site INT, n INT, PRIMARY KEY (site, n), FOREIGN KEY (site, n) REFERENCES racks (site, n) ON UPDATE CASCADE);
		INSERT INTO sites VALUES (1); INSERT INTO racks VALUES (1, 1), (1, 2); INSERT INTO hosts SELECT * FROM racks`)
	l.underLoad(t, func(load *framework.Load) {
		upgradeReplicas(t, c, later)
		l.app.write(t, "UPDATE sites SET id = 2")
		clients, err := env.Requests(t.Context(), l.app.Container, "-host", l.app.loadHost)
		must(t, err)
		defer func() { must(t, clients.Stop(t.Context())) }()
		switchover := failsNoRequest(t, clients, func() {
			mergePatch(t, c.DeepCopy(), `{"spec":{"updateStrategy":{"primary":null}}}`)
			becomes(t, c, heavyTimeout, wayBackKept)
		})
		upgraded, _ := keepsWayBack(t, l.c, earlier, later)
		for end := time.Now().Add(*wayBackTime); time.Now().Before(end); {
			must(t, load.Flows(guarded(t)))
			if w := read(t, c).Status.Rollout.WayBack; w.Ended != "" {
				t.Fatalf("the way back has ended: %s", w.Ended)
			}
		}
		l.app.write(t, "UPDATE sites SET id = 3")
		// After the return all instances are clones of one, so their rows are compared now. Each step of that waits for
		// the replicas, which lag on a slow machine.
		install(t, c).shows(t, []string{"Every replica has the primary's"}, "verify", "--timeout", (3 * heavyTimeout).String())
		back := failsNoRequest(t, clients, func() { returnTo(t, upgraded, earlier) })
		t.Logf("the write gap of the return was %s, and that of the switchover %s", back, switchover)
		failsNoRequest(t, clients, func() { runsVersion(t, upgraded, earlier, 1) })
	})
	l.app.expect(t, "SELECT GROUP_CONCAT(site) FROM hosts", "3,3")
}

// failsNoRequest returns the write gap during a function.
func failsNoRequest(t *testing.T, clients *framework.Requests, during func()) time.Duration {
	t.Helper()
	before, err := clients.Settle(guarded(t))
	must(t, err)
	during()
	got, err := clients.Settle(guarded(t))
	must(t, err)
	if len(before.Errors)+len(got.Errors) > 0 {
		t.Errorf("requests have failed: %v before, and %v meanwhile", before.Errors, got.Errors)
	}
	return got.Gap
}

// The workload moves from the source to the cluster. It runs no DDL, which would restart the copy. It has a think
// time, because no cluster catches up with a saturated source that gets more CPU than its instances.
func TestHeavyImportCutsOver(t *testing.T) {
	bin57 := needsMySQL57(t)
	// The source's buffer pool determines the size of the data, which must also exceed the cluster's.
	source := startShop(t, legacy.Options{Bin: bin57, Flags: []string{
		"--innodb-buffer-pool-size=256M", "--sync-binlog=1", "--innodb-flush-log-at-trx-commit=1", "--max-allowed-packet=64M",
	}})
	m := newImport(t, source, "heavy", import84)
	// A third applier leaves two cores no time to catch up. With Required, the killed primary would resume.
	m.c.Spec.Replicas, m.c.Spec.Replication.DataDurability = new(int32(2)), mysqlv1.DurabilityPreferred
	withVariable("mysql_native_password", "ON")(&m.c.Spec)
	g := startGuard(t, m.c.Namespace)
	w := newWorkload(t, m.c, env.Application(m.c.Namespace, "workload", shopUser),
		"-without", "ddl", "-think", "500ms", "-database", "busy", "-host", net.JoinHostPort(source.Host, strconv.Itoa(source.Port))+","+writeService(m.c))
	source.Exec(t, "CREATE DATABASE busy; GRANT ALL ON busy.* TO "+shopUser) // the shop has a table orders too
	w.prepare(t)
	// This source has no write sets, so only transactions that commit together are applied in parallel.
	source.Exec(t, "SET GLOBAL binlog_group_commit_sync_delay = 100000")
	m.underLoad(t, func(*framework.Load) {
		w.runDuring(t, func() {
			m.begin(t)
			m.reaches(t, mysqlv1.ReasonBehindSource) // each step has its own timeout
			m.reaches(t, mysqlv1.ReasonComparingTables)
			m.follows(t, mysqlv1.ImportLogical)
			m.survivesAdministration(t)
			g.allow(isFailover)
			m.repairsAcrossAFailover(t)
			g.allow(nil)
		})
		m.hasEqualRows(t, "busy")
		w.runDuring(t, func() {
			m.setPhase(t, mysqlv1.ImportCutover)
			m.reaches(t, mysqlv1.ReasonImportCompleted)
		})
	})
	mustLocal(t, m.c.Namespace, read(t, m.c).Status.HA.Primary, "DROP EVENT shop.early; DROP EVENT shop.late") // they keep writing
	converges(t, m.c)
	m.hasOnlyFencedTheSource(t)
}

// The standby is cloned, catches up and takes over while the workload runs.
func TestHeavySiteSwitchover(t *testing.T) {
	p := newSites(t, "heavy")
	p.east.c.Spec.Replicas, p.west.c.Spec.Replicas = new(int32(1)), new(int32(1))
	startGuard(t, p.east.c.Namespace, p.west.c.Namespace)
	p.startEast(t)
	w := newWorkload(t, p.east.c, workloadPod(p.east.c), "-host", writeService(p.east.c)+","+writeService(p.west.c))
	w.prepare(t)
	got := p.underLoad(t, func(load *framework.Load) {
		w.runDuring(t, func() {
			p.addWest(t)
			p.east.leads(t)
			p.switchTo(t, p.west, load)
		})
	})
	if got.Servers != 2 {
		t.Errorf("%d servers acknowledged writes, want 2", got.Servers)
	}
	awaitApplied(t, read(t, p.east.c), read(t, p.west.c))
	_, east, _ := strings.Cut(p.east.sql(t, contentQuery), "\n")
	if _, west, _ := strings.Cut(p.west.sql(t, contentQuery), "\n"); east != west {
		t.Errorf("the checksums are\n%s\nat east, and\n%s\nat west", east, west)
	}
}
