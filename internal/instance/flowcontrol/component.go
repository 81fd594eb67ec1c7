// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// queryTimeout is long because a blocked statement keeps its session after the client has left. Frequent retries would
// use up the connections that are reserved for the manager and the replicas.
const queryTimeout = time.Minute

// logInterval is the time between two log entries while commits are delayed.
const logInterval = 30 * time.Second

// New returns the component, its gRPC service and its metric.
func New(paths layout.Paths) component.Registration {
	t := &throttle{service: newService(filepath.Join(paths.Run, boundFile)), gauge: prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "mysql_instance_commit_delay_seconds",
		Help: "Delay that the primary adds to commits, so that a replica stays within spec.failover.maxCatchUpTime or its default.",
	})}
	return component.Registration{
		Name: "flowcontrol", Component: t, Collectors: []prometheus.Collector{t.gauge},
		Services: server.ForOperator(&wire.FlowControl_ServiceDesc, t.service, "SetBound"),
	}
}

// throttle applies the controller's delay to mysqld.
type throttle struct {
	service *service
	gauge   prometheus.Gauge
	// delays is true from before a delay is set until it is known to be removed, also across restarts of Run. The variable
	// is not touched otherwise, because without a bound it belongs to the user.
	delays bool

	db       *sql.DB
	replicas *replicas
	state    state
	// logged is when the delay was last logged.
	logged time.Time
}

// Run implements component.Component.
func (t *throttle) Run(ctx context.Context, env component.Env) (err error) {
	if t.db, err = env.OpenDB(1); err != nil {
		return err
	}
	t.replicas, t.state = newReplicas(env), state{}
	defer t.replicas.tasks.Wait()
	for ctx.Err() == nil {
		bound, lenient := t.service.bound()
		env.Report(func(r *server.Reports) {
			r.MaxCatchUpMilliseconds, r.LenientBound = new(bound.Milliseconds()), &lenient
		})
		if err := t.step(ctx, env, input{bound: bound, lenient: lenient}); err != nil && ctx.Err() == nil {
			env.Log.V(1).Info("Failed to adjust the commit delay", "err", err.Error())
		}
		t.wait(ctx, env, bound)
	}
	return nil
}

// wait returns when the next step is due, and at once when the instance stops accepting writes.
func (t *throttle) wait(ctx context.Context, env component.Env, bound time.Duration) {
	var due <-chan time.Time
	if bound > 0 || t.delays {
		due = time.After(stepInterval)
	}
	for {
		snapshot, changed := env.Latest()
		switch {
		case t.state.delay == 0:
			changed = nil
		case !snapshot.AcceptsWrites():
			return
		}
		select {
		case <-changed:
			continue
		case <-ctx.Done():
		case <-t.service.changed:
		case <-due:
		}
		return
	}
}

func (t *throttle) step(ctx context.Context, env component.Env, in input) (err error) {
	var next state
	snapshot, _ := env.Latest()
	if snapshot.GetState() != wire.State_STATE_RUNNING {
		t.gauge.Set(0) // the next mysqld starts without a delay
	}
	if in.bound > 0 && snapshot.AcceptsWrites() {
		next, err = t.decide(ctx, snapshot, in)
	}
	if next.delay > 0 && next.replica.GetCause() != "" && time.Since(t.logged) >= logInterval {
		t.logged = time.Now()
		env.Log.Info("Delaying commits", "delay", next.delay.String(), "catchUp", next.replica.Time().String(), naming.LogReason, "the best replica "+next.replica.GetCause())
	}
	t.state = next
	return errors.Join(err, t.apply(ctx))
}

// decide counts the commits itself, because a snapshot may predate the current delay.
func (t *throttle) decide(ctx context.Context, snapshot *wire.Snapshot, in input) (state, error) {
	query, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	var text string
	if err := t.db.QueryRowContext(query, `SELECT @@GLOBAL.gtid_executed`).Scan(&text); err != nil {
		return state{}, fmt.Errorf("count the commits: %w", err)
	}
	executed, err := gtid.Parse(text)
	if err != nil {
		return state{}, fmt.Errorf("count the commits: %w", err)
	}
	in.now, in.committed = time.Now(), executed.Count()
	if in.committed != t.state.committed || t.state.delay > 0 { // an idle primary does not ask the replicas
		in.replicas = t.replicas.measure(ctx, snapshot, t.service.ignores)
	}
	return t.state.next(in), nil
}

func (t *throttle) apply(ctx context.Context) error {
	delay := t.state.delay
	if t.delays = t.delays || delay > 0; !t.delays {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	if _, err := t.db.ExecContext(ctx, `SET GLOBAL binlog_group_commit_sync_delay = ?`, delay.Microseconds()); err != nil {
		return fmt.Errorf("set the commit delay: %w", err)
	}
	t.gauge.Set(delay.Seconds())
	t.delays = delay > 0
	return nil
}
