// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	interrupts "os/signal"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// disruption is a fault that is applied to a random instance.
type disruption struct {
	name   string
	weight int
	// restarts is true if the instance restarts, and kill is true if it has no chance to shut down cleanly.
	restarts, kill bool
	inject         func(context.Context, *mysqlv1.MySQLCluster, string) error
}

func disruptions() []disruption {
	return []disruption{
		{"mysqld killed", 6, true, true, killServer},
		{"pod killed", 2, true, true, func(ctx context.Context, c *mysqlv1.MySQLCluster, instance string) error {
			return env.KillPods(ctx, c.Namespace, instance)
		}},
		{"pod deleted without grace", 1, true, false, func(ctx context.Context, c *mysqlv1.MySQLCluster, instance string) error {
			return env.DeleteByForce(ctx, c.Namespace, instance)
		}},
		{"pod deleted", 1, true, false, func(ctx context.Context, c *mysqlv1.MySQLCluster, instance string) error {
			return env.Delete(ctx, &corev1.Pod{Namespace: c.Namespace, Name: instance})
		}},
		{"operator and mysqld killed", 1, true, true, func(ctx context.Context, c *mysqlv1.MySQLCluster, instance string) error {
			leader, err := env.Leader(ctx)
			if err != nil {
				return err
			}
			operator, _, _ := strings.Cut(leader, "_")
			if err := env.DeleteByForce(ctx, naming.OperatorNamespace, operator); client.IgnoreNotFound(err) != nil {
				return err
			}
			return killServer(ctx, c, instance)
		}},
		{"promotion requested", 1, false, false, env.Promote},
	}
}

func killServer(ctx context.Context, c *mysqlv1.MySQLCluster, instance string) error {
	return env.SignalMysqld(ctx, framework.Container{Namespace: c.Namespace, Pod: instance, Name: naming.ContainerMySQL}, "KILL")
}

// thinkTime is the pause after each write. Without it, four clients use every CPU of a small machine, so that replicas
// lag and the operator waits for the primary instead of replacing it.
const thinkTime = "20ms"

// TestSoak disrupts random instances, each time after the cluster has fully recovered, until KILLS instances were
// killed. Graceful disruptions are not counted. Scheduled backups and the archiver run throughout. No acknowledged
// write may be missing at the end, from the cluster or from its backups. Ctrl-C stops the test early and cleans up.
func TestSoak(t *testing.T) {
	kills, err := strconv.Atoi(cmp.Or(os.Getenv("KILLS"), "5"))
	must(t, err)
	interrupted := make(chan os.Signal, 1)
	interrupts.Notify(interrupted, os.Interrupt, syscall.SIGTERM)
	t.Cleanup(func() { interrupts.Stop(interrupted) }) // runs after the namespace is deleted
	c := manifest(t, namespaceWithS3(t, startS3(t)), "three_instances")
	c.Spec.Backup = &mysqlv1.BackupSpec{StoragePath: storagePath, Schedule: "*/3 * * * *"}
	backedUp(t, c)
	must(t, env.LetCreateUsers(t.Context(), c))
	baseline := create(t, c.Namespace, "one_instance")
	ready(t, baseline, 3*time.Minute)
	undisturbed, err := env.Control(t.Context(), baseline, "")
	must(t, err)
	s := soak{c: c, interrupted: interrupted, random: rand.New(rand.NewPCG(uint64(time.Now().UnixNano()), 0))}
	s.control, err = undisturbed.Load(t.Context(), thinkTime)
	must(t, err)
	var got ledger.Report
	a := application(t, c)
	control := verifyLoad(t, s.control, func(*framework.Load) {
		got = a.report(t, func(load *framework.Load) {
			s.load = load
			s.run(t, kills)
			ready(t, c, 4*time.Minute)
		}, "-pause", thinkTime)
	})
	equalSets(t, c)
	killed, primaries := s.kills()
	t.Logf("%d were killed, %d of them while they were the primary\n%s\nthe longest gaps and their decisions:\n%s", killed, primaries,
		distribution(s.done, got.GapsAfterMarks, control.GapsAfterMarks), longest(s.done, got.GapsAfterMarks))
	backupsHoldTheLedger(t, c, a)
}

// backupsHoldTheLedger restores the present moment from the oldest and from the newest backup. The oldest needs every
// binlog that was archived since.
func backupsHoldTheLedger(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	t.Helper()
	want, target := a.write(t, digestLedger), &mysqlv1.RecoveryTarget{Time: serverTime(t, a)}
	archivePast(t, c, a, target.Time)
	becomes(t, c, backupTimeout, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, ""})
	mergePatch(t, c, `{"spec":{"backup":{"schedule":null}}}`)
	var list mysqlv1.MySQLBackupList
	must(t, env.List(t.Context(), &list, client.InNamespace(c.Namespace)))
	backups := spec.BackupsOf(&list, c.Name)
	for _, b := range backups.InPhase(mysqlv1.OperationFailed) {
		t.Logf("%s failed: %+v", b.Name, b.Status.Conditions)
	}
	completed := backups.InPhase(mysqlv1.OperationCompleted)
	t.Logf("%d of %d backups are completed", len(completed), len(backups))
	oldest := slices.MinFunc(completed, func(a, b *mysqlv1.MySQLBackup) int {
		return a.CreationTimestamp.Compare(b.CreationTimestamp.Time)
	})
	for name, from := range map[string]mysqlv1.RecoverySpec{
		"oldest": {BackupRef: &mysqlv1.ObjectReference{Name: oldest.Name}, Target: target},
		"newest": {StoragePath: storagePath, SourceCluster: c.Name, Target: target},
	} {
		restored := ready(t, beginRecovery(t, c.Namespace, name, from), 3*backupTimeout)
		application(t, restored).expect(t, digestLedger, want)
	}
}

// archivePast writes until the recoverable range includes the given time. The range does not advance on an idle
// cluster, and a later target is refused.
func archivePast(t *testing.T, c *mysqlv1.MySQLCluster, a app, moment string) {
	t.Helper()
	at, err := time.Parse(time.RFC3339, moment)
	must(t, err)
	a.write(t, "DROP TABLE IF EXISTS later; CREATE TABLE later (id SERIAL PRIMARY KEY)")
	eventually(t, backupTimeout, func() error {
		a.write(t, "INSERT INTO later VALUES ()")
		if b := read(t, c).Status.Backup; b == nil || b.RecoverableTo == nil || !b.RecoverableTo.After(at) {
			return fmt.Errorf("the recoverable range does not include %s: %+v", moment, b)
		}
		return nil
	})
}

// soak holds the state of a soak test.
type soak struct {
	c           *mysqlv1.MySQLCluster
	load        *framework.Load
	control     *framework.Load // on a cluster that is not disrupted
	random      *rand.Rand
	interrupted <-chan os.Signal
	done        []completedDisruption
}

// completedDisruption is a disruption from which the cluster has recovered.
type completedDisruption struct {
	disruption
	role   string // of the victim
	victim string
	at     time.Time
	// decisions were made during the recovery. They are kept to explain long write gaps, because the logs are deleted
	// with the pods.
	decisions []mysqlv1.DecisionStatus
}

func (s completedDisruption) String() string { return s.role + " " + s.name }

// kills returns how many were killed, and how many of them were the primary.
func (s *soak) kills() (all, primaries int) {
	for _, d := range s.done {
		if d.kill {
			all++
		}
		if d.kill && d.role == naming.RolePrimary {
			primaries++
		}
	}
	return all, primaries
}

// run disrupts the cluster until enough instances were killed or the test is interrupted.
func (s *soak) run(t *testing.T, kills int) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	go func() {
		select {
		case <-s.interrupted:
			stop()
		case <-ctx.Done():
		}
	}()
	for killed := 0; killed < kills; {
		err := s.hit(ctx)
		if ctx.Err() != nil {
			t.Logf("interrupted after %d of %d kills", killed, kills)
			return
		}
		must(t, err)
		killed, _ = s.kills()
		t.Logf("%d of %d kills: %s", killed, kills, s.done[len(s.done)-1])
	}
}

// hit applies a random disruption to a random instance, and waits until the cluster has fully recovered.
func (s *soak) hit(ctx context.Context) error {
	b, victim := s.choose(), naming.Instance(s.c.Name, s.random.IntN(int(*s.c.Spec.Replicas)))
	c, err := env.Read(ctx, s.c)
	if err != nil {
		return err
	}
	var before string
	// The instance may be restarting before the status shows it.
	err = framework.Poll(ctx, time.Minute, func() (err error) {
		before, err = processIdentityOf(ctx, c, victim)
		return err
	})
	if err != nil {
		return err
	}
	what := completedDisruption{disruption: b, role: naming.RoleReplica, victim: victim, at: time.Now()}
	if c.Status.HA.Primary == victim {
		what.role = naming.RolePrimary
	}
	if err := errors.Join(s.load.Mark(ctx), s.control.Mark(ctx), b.inject(ctx, c, victim)); err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	if b.restarts {
		err = framework.Poll(ctx, 4*time.Minute, func() error {
			if err := s.healthy(ctx); err != nil {
				return err // polling the instance would take CPU from its recovery
			}
			return restarted(ctx, c, victim, before)
		})
	}
	if err == nil { // the earlier check may have passed before the disruption was detected
		err = framework.Poll(ctx, 4*time.Minute, func() error { return s.healthy(ctx) })
	}
	if err == nil {
		err = s.load.Flows(ctx)
	}
	if err == nil {
		c, err = env.Read(ctx, s.c)
	}
	if err != nil {
		return fmt.Errorf("%s (%s): %w", what, victim, err)
	}
	what.decisions = slices.DeleteFunc(c.Status.Decisions, func(d mysqlv1.DecisionStatus) bool { return d.Time.Time.Before(what.at) })
	s.done = append(s.done, what)
	return nil
}

func (s *soak) healthy(ctx context.Context) error {
	now, err := env.Read(ctx, s.c)
	if err != nil {
		return err
	}
	return framework.Healthy(now)
}

// choose returns a random disruption, in proportion to the weights.
func (s *soak) choose() disruption {
	var all []disruption
	for _, b := range disruptions() {
		all = append(all, slices.Repeat([]disruption{b}, b.weight)...)
	}
	return all[s.random.IntN(len(all))]
}

// distribution returns a table of the write gaps by disruption, next to those of the control client, which are caused
// by the test machine.
func distribution(done []completedDisruption, gaps, baseline []int64) string {
	by, baselineBy := map[string][]int64{}, map[string][]int64{}
	for n, what := range done {
		name := what.String()
		by[name], baselineBy[name] = append(by[name], gaps[n]), append(baselineBy[name], baseline[n])
	}
	at := func(gaps []int64, p int) float64 { return float64(ledger.Percentile(gaps, p)) / 1000 }
	out := "\n| what | times | write gap p50 | p95 | max | undisturbed client p50 | max |\n|" + strings.Repeat("---|", 7) + "\n"
	for _, what := range slices.Sorted(maps.Keys(by)) {
		all, undisturbed := by[what], baselineBy[what]
		out += fmt.Sprintf("| %s | %d | %.2f s | %.2f s | %.2f s | %.2f s | %.2f s |\n",
			what, len(all), at(all, 50), at(all, 95), at(all, 100), at(undisturbed, 50), at(undisturbed, 100))
	}
	return out
}

// longest describes the ten longest write gaps, with their start time, victim and decisions.
func longest(done []completedDisruption, gaps []int64) string {
	order := make([]int, len(done))
	for n := range order {
		order[n] = n
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(gaps[b], gaps[a]) })
	var out strings.Builder
	for _, n := range order[:min(len(order), 10)] {
		fmt.Fprintf(&out, "%s %s (%s): %.2f s\n", done[n].at.UTC().Format(time.TimeOnly), done[n], done[n].victim, float64(gaps[n])/1000)
		for _, d := range done[n].decisions {
			fmt.Fprintf(&out, "    %s %s: %s\n", d.Time.UTC().Format("15:04:05.000"), d.Reason, strings.Join(d.Because, "; "))
		}
	}
	return out.String()
}
