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
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// blow is one way to hit a random instance.
type blow struct {
	name   string
	weight int
	// restarts tells that the instance is another one afterwards, and kill that it had no chance to say goodbye.
	restarts, kill bool
	strike         func(context.Context, *mysqlv1.MySQLCluster, string) error
}

func blows() []blow {
	return []blow{
		{"mysqld killed", 6, true, true, killServer},
		{"pod killed", 2, true, true, func(ctx context.Context, c *mysqlv1.MySQLCluster, instance string) error {
			return env.KillPods(ctx, c.Namespace, instance)
		}},
		{"pod deleted without grace", 1, true, false, func(ctx context.Context, c *mysqlv1.MySQLCluster, instance string) error {
			return env.DeleteByForce(ctx, c.Namespace, instance)
		}},
		{"pod deleted", 1, true, false, func(ctx context.Context, c *mysqlv1.MySQLCluster, instance string) error {
			return env.Delete(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: instance}})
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
		{"asked to be primary", 1, false, false, env.Promote},
	}
}

func killServer(ctx context.Context, c *mysqlv1.MySQLCluster, instance string) error {
	return env.SignalMysqld(ctx, framework.Container{Namespace: c.Namespace, Pod: instance, Name: naming.ContainerMySQL}, "KILL")
}

// think is how long a client waits after each write. Without a pause four of them take every CPU of a small machine: replicas fall behind
// with applying, and a primary is waited for instead of replaced.
const think = "20ms"

// TestSoak hits one instance after the other at random until KILLS were killed, each as soon as the cluster is whole again. What is done
// between with grace does not count. Nothing that was acknowledged may be missing at the end. Ctrl-C ends it early, and leaves nothing behind.
func TestSoak(t *testing.T) {
	kills, err := strconv.Atoi(cmp.Or(os.Getenv("KILLS"), "5"))
	must(t, err)
	interrupted := make(chan os.Signal, 1)
	interrupts.Notify(interrupted, os.Interrupt, syscall.SIGTERM)
	t.Cleanup(func() { interrupts.Stop(interrupted) }) // after the namespace is gone
	c := create(t, namespace(t), "three_instances")
	ready(t, c, 4*time.Minute)
	must(t, env.LetCreateUsers(t.Context(), c))
	calm := create(t, c.Namespace, "one_instance")
	ready(t, calm, 3*time.Minute)
	undisturbed, err := env.Control(t.Context(), calm, "")
	must(t, err)
	s := soak{c: c, interrupted: interrupted, random: rand.New(rand.NewPCG(uint64(time.Now().UnixNano()), 0))}
	s.control, err = undisturbed.Load(t.Context(), think)
	must(t, err)
	var got ledger.Report
	control := judged(t, s.control, func(*framework.Load) {
		got = application(t, c).report(t, func(load *framework.Load) {
			s.load = load
			s.run(t, kills)
			ready(t, c, 4*time.Minute)
		}, "-pause", think)
	})
	equalSets(t, c)
	killed, primaries := s.kills()
	t.Logf("%d were killed, %d of them while they were the primary\n%s\nthe longest, and what was decided:\n%s", killed, primaries,
		distribution(s.done, got.GapsAfterMarks, control.GapsAfterMarks), longest(s.done, got.GapsAfterMarks))
}

// soak is a cluster that is hit again and again.
type soak struct {
	c           *mysqlv1.MySQLCluster
	load        *framework.Load
	control     *framework.Load // of a cluster that is left alone
	random      *rand.Rand
	interrupted <-chan os.Signal
	done        []survived
}

// survived is a blow after which the cluster was whole again.
type survived struct {
	blow
	role   string // of who was hit
	victim string
	at     time.Time
	// story is what was decided until the cluster was whole again. A pause of eleven seconds could never be explained: the logs went with the pods.
	story []mysqlv1.DecisionStatus
}

func (s survived) String() string { return s.role + " " + s.name }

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

// run hits it until enough were killed, or somebody interrupts.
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

// hit hits a random instance in a random way, and waits until the cluster is whole again.
func (s *soak) hit(ctx context.Context) error {
	b, victim := s.choose(), naming.Instance(s.c.Name, s.random.IntN(int(*s.c.Spec.Replicas)))
	c, err := env.Read(ctx, s.c)
	if err != nil {
		return err
	}
	var before string
	err = framework.Poll(ctx, time.Minute, func() (err error) { // the status may not tell yet that it is ending
		before, err = lifeOf(ctx, c, victim)
		return err
	})
	if err != nil {
		return err
	}
	what := survived{blow: b, role: naming.RoleReplica, victim: victim, at: time.Now()}
	if c.Status.HA.Primary == victim {
		what.role = naming.RolePrimary
	}
	if err := errors.Join(s.load.Mark(ctx), s.control.Mark(ctx), b.strike(ctx, c, victim)); err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	if b.restarts {
		err = framework.Poll(ctx, 4*time.Minute, func() error {
			if err := s.whole(ctx); err != nil {
				return err // to ask an instance again and again takes the CPU that it needs to come back
			}
			return restarted(ctx, c, victim, before)
		})
	}
	if err == nil { // it may have been whole only because nobody had noticed yet
		err = framework.Poll(ctx, 4*time.Minute, func() error { return s.whole(ctx) })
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
	what.story = slices.DeleteFunc(c.Status.Decisions, func(d mysqlv1.DecisionStatus) bool { return d.Time.Time.Before(what.at) })
	s.done = append(s.done, what)
	return nil
}

func (s *soak) whole(ctx context.Context) error {
	now, err := env.Read(ctx, s.c)
	if err != nil {
		return err
	}
	return framework.Whole(now)
}

// choose returns a random way; those of more weight come more often.
func (s *soak) choose() blow {
	var all []blow
	for _, b := range blows() {
		all = append(all, slices.Repeat([]blow{b}, b.weight)...)
	}
	return all[s.random.IntN(len(all))]
}

// distribution is a table of the gaps, in milliseconds, by what had happened. Beside them are those of the client that nobody disturbed in the
// same time: so much of a gap is the machine's.
func distribution(done []survived, gaps, calm []int64) string {
	by, calmBy := map[string][]int64{}, map[string][]int64{}
	for n, what := range done {
		name := what.String()
		by[name], calmBy[name] = append(by[name], gaps[n]), append(calmBy[name], calm[n])
	}
	at := func(gaps []int64, p int) float64 { return float64(ledger.Percentile(gaps, p)) / 1000 }
	out := "\n| what | times | write gap p50 | p95 | max | undisturbed client p50 | max |\n|" + strings.Repeat("---|", 7) + "\n"
	for _, what := range slices.Sorted(maps.Keys(by)) {
		all, undisturbed := by[what], calmBy[what]
		out += fmt.Sprintf("| %s | %d | %.2f s | %.2f s | %.2f s | %.2f s | %.2f s |\n",
			what, len(all), at(all, 50), at(all, 95), at(all, 100), at(undisturbed, 50), at(undisturbed, 100))
	}
	return out
}

// longest tells when the ten longest gaps began, who had been hit, and what was decided then.
func longest(done []survived, gaps []int64) string {
	order := make([]int, len(done))
	for n := range order {
		order[n] = n
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(gaps[b], gaps[a]) })
	var out strings.Builder
	for _, n := range order[:min(len(order), 10)] {
		fmt.Fprintf(&out, "%s %s (%s): %.2f s\n", done[n].at.UTC().Format(time.TimeOnly), done[n], done[n].victim, float64(gaps[n])/1000)
		for _, d := range done[n].story {
			fmt.Fprintf(&out, "    %s %s: %s\n", d.Time.UTC().Format("15:04:05.000"), d.Reason, strings.Join(d.Because, "; "))
		}
	}
	return out.String()
}
