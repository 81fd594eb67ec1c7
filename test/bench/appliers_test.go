// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// administered is a subject whose servers accept an administrator's statements.
type administered interface {
	subject
	sql(ctx context.Context, server framework.Container, statements string) (string, error)
}

func (k keelson) sql(ctx context.Context, server framework.Container, statements string) (string, error) {
	return env.SQL(ctx, server.Namespace, server.Pod, statements)
}

// topology is a subject with the roles that its servers had at one time.
type topology struct {
	administered
	source   framework.Container
	replicas []framework.Container
}

// settled waits until a subject is healthy and its replicas have no backlog.
func settled(t *testing.T, s administered) topology {
	t.Helper()
	p := topology{administered: s}
	eventually(t, func() (err error) {
		if err = s.healthy(t.Context()); err == nil {
			p.source, err = s.primary(t.Context(), framework.Container{})
		}
		return err
	})
	p.replicas = []framework.Container{another(p.source), another(another(p.source))}
	executed := p.progressOf(t, p.source).executed
	for _, replica := range p.replicas {
		eventually(t, func() error {
			out, err := s.sql(t.Context(), replica, "SELECT WAIT_FOR_EXECUTED_GTID_SET('"+executed.String()+"', 30)")
			if err == nil && out != "0" {
				err = errors.New(replica.Pod + " has a backlog")
			}
			return err
		})
	}
	return p
}

// slowReplicas sets how long the replicas wait before each group of commits.
func (p topology) slowReplicas(t *testing.T, delay time.Duration) {
	t.Helper()
	for _, replica := range p.replicas {
		eventually(t, func() error {
			_, err := p.sql(t.Context(), replica, framework.SlowApplier(delay))
			return err
		})
	}
}

// progress is what a server had executed at a time. The time is the server's, so a slow exec does not distort a rate.
type progress struct {
	executed gtid.Set
	seconds  float64
}

func (p topology) progressOf(t *testing.T, server framework.Container) progress {
	t.Helper()
	out, err := p.sql(t.Context(), server, `SELECT UNIX_TIMESTAMP(NOW(6)), REPLACE(@@global.gtid_executed, '\n', '')`)
	must(t, err)
	clock, set, _ := strings.Cut(out, "\t")
	seconds, err := strconv.ParseFloat(clock, 64)
	must(t, err)
	executed, err := gtid.Parse(set)
	must(t, err)
	return progress{executed, seconds}
}

// throughput is what the primary and the faster replica did in a period.
type throughput struct {
	committed, applied float64 // per second
	unapplied          int64   // at the end
}

// measure counts transactions during a function.
func (p topology) measure(t *testing.T, during func()) throughput {
	t.Helper()
	before := map[framework.Container]progress{p.source: p.progressOf(t, p.source)}
	for _, replica := range p.replicas {
		before[replica] = p.progressOf(t, replica)
	}
	during()
	rate := func(server framework.Container, now progress) float64 {
		return float64(now.executed.Subtract(before[server].executed).Count()) / (now.seconds - before[server].seconds)
	}
	committed := p.progressOf(t, p.source)
	result := throughput{committed: rate(p.source, committed), unapplied: math.MaxInt64}
	for _, replica := range p.replicas {
		applied := p.progressOf(t, replica)
		result.applied = max(result.applied, rate(replica, applied))
		result.unapplied = min(result.unapplied, committed.executed.Subtract(applied.executed).Count())
	}
	return result
}

// calibration is a delay with which the replicas apply about half of a running load.
type calibration struct {
	delay              time.Duration
	offered, sustained float64
}

func (c calibration) String() string {
	return fmt.Sprintf("with a delay of %s, the replicas apply %.0f of %.0f commits a second", c.delay, c.sustained, c.offered)
}

// calibrate searches for the delay, and returns the closest attempt. Its rounds are short and few, because Group
// Replication would slow the writers at a backlog of 25,000 transactions.
func (p topology) calibrate(t *testing.T) (best calibration) {
	t.Helper()
	const rounds, round, tolerance = 6, 4 * time.Second, 0.04
	defer p.slowReplicas(t, 0)
	delay, leastError := 10*time.Millisecond, math.Inf(1)
	for range rounds {
		p.slowReplicas(t, delay)
		got := p.measure(t, func() { <-time.After(round) })
		if got.committed == 0 {
			t.Fatal("the writers have committed nothing")
		}
		attempt, share := calibration{delay, got.committed, got.applied}, got.applied/got.committed
		t.Log(attempt)
		if off := math.Abs(share - 0.5); off < leastError {
			best, leastError = attempt, off
		}
		if leastError <= tolerance {
			break
		}
		delay = time.Duration(float64(delay) * min(max(2*share, 0.25), 2)).Round(time.Microsecond)
	}
	return best
}

func always() bool { return true }

// flowControl is what the instance managers reported during a run. Group Replication reports nothing.
type flowControl struct {
	samples                              int
	largestEstimate, estimate, mostDelay time.Duration
}

// watch reads the gauges of a MySQLCluster repeatedly, and calls ready before each reading. It returns after the first
// reading at which the period is over and ready is true.
func (p topology) watch(t *testing.T, period time.Duration, ready func() bool) (seen flowControl) {
	t.Helper()
	const interval = 2 * time.Second // each scrape takes CPU from the servers
	_, managed := p.administered.(keelson)
	for end, over := time.Now().Add(period), false; !over; {
		<-time.After(interval)
		if time.Since(end) > 5*time.Minute {
			t.Fatal("the load is not ready five minutes after the end of the measurement")
		}
		over = ready() && time.Now().After(end)
		if !managed {
			continue
		}
		delay, failed := env.CommitDelay(t.Context(), p.source.Namespace, p.source.Pod)
		estimate, err := env.CatchUpTime(t.Context(), p.source.Namespace, p.replicas[0].Pod, p.replicas[1].Pod)
		if err := errors.Join(failed, err); err != nil {
			t.Log(err)
			continue
		}
		seen = flowControl{seen.samples + 1, max(seen.largestEstimate, estimate), estimate, max(seen.mostDelay, delay)}
	}
	return seen
}
