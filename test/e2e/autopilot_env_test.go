// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// autopilotTimeout is how long an action may take on a busy machine, from the start of the load to its result.
const autopilotTimeout = 4 * time.Minute

// piloted is a cluster of an autopilot scenario.
type piloted struct {
	t *testing.T
	// c is the cluster as it was when the scenario began, and processes identifies its members' mysqld.
	c         *mysqlv1.MySQLCluster
	processes map[string]string
	began     time.Time
}

func newPiloted(t *testing.T, replicas int32, change func(*mysqlv1.MySQLClusterSpec)) *piloted {
	t.Helper()
	c := manifest(t, namespace(t), "autopilot")
	c.Spec.Replicas = &replicas
	if change != nil {
		change(&c.Spec)
	}
	must(t, env.Create(t.Context(), c))
	p := &piloted{t: t, began: time.Now()}
	p.c = ready(t, c, 6*time.Minute)
	p.logf("ready")
	return p
}

func (p *piloted) logf(format string, args ...any) {
	p.t.Helper()
	p.t.Logf("%4.0fs %s", time.Since(p.began).Seconds(), fmt.Sprintf(format, args...))
}

// configure merges JSON into spec.autopilot, and notes what must stay the same from now on. Scenarios call it after
// they have loaded their data, so that the autopilot does not react to that.
func (p *piloted) configure(spec string) {
	p.t.Helper()
	must(p.t, env.Patch(p.t.Context(), p.c, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"autopilot":`+spec+`}}`))))
	p.c, p.processes = ready(p.t, p.c, time.Minute), serverProcesses(p.t, p.c)
	p.logf("configured")
}

func (p *piloted) sysbench(service func(string) string, rows int) *framework.Sysbench {
	p.t.Helper()
	s, err := env.Sysbench(p.t.Context(), p.c, service(p.c.Name), rows)
	must(p.t, err)
	return s
}

func (p *piloted) prepare(rows int) *framework.Sysbench {
	p.t.Helper()
	s := p.sysbench(naming.ServiceRW, rows)
	eventually(p.t, time.Minute, func() error { // kube-proxy takes a moment to route to a new primary
		if err := s.Prepare(p.t.Context()); err != nil {
			return fmt.Errorf("prepare: %w", err)
		}
		return nil
	})
	p.logf("loaded %d rows", rows)
	return s
}

// start runs a workload until the returned function is called or the test ends.
func (p *piloted) start(s *framework.Sysbench, workload string, options ...string) (stop func()) {
	end := s.Start(p.t.Context(), workload, options...)
	stop = func() {
		if err := end(); err != nil {
			p.t.Logf("%s was restarted: %.300s", workload, err)
		}
	}
	p.t.Cleanup(stop)
	return stop
}

func (p *piloted) status() mysqlv1.AutopilotStatus {
	return ptr.Deref(read(p.t, p.c).Status.Autopilot, mysqlv1.AutopilotStatus{})
}

func (p *piloted) await(what string, done func(mysqlv1.AutopilotStatus) bool) (s mysqlv1.AutopilotStatus) {
	p.t.Helper()
	eventually(p.t, autopilotTimeout, func() error {
		if s = p.status(); !done(s) {
			return fmt.Errorf("waiting for %s: action %+v, history %+v, recommendations %+v", what, s.Action, s.History, s.Recommendations)
		}
		return nil
	})
	return s
}

// awaitResults waits until the history has as many entries as given, and compares them as "reason to result".
func (p *piloted) awaitResults(want ...string) {
	p.t.Helper()
	s := p.await(want[len(want)-1], func(s mysqlv1.AutopilotStatus) bool { return len(s.History) >= len(want) })
	var got []string
	for _, r := range s.History {
		got = append(got, fmt.Sprint(r.Reason, " ", r.To, " ", r.Result))
	}
	last := s.History[len(s.History)-1]
	p.logf("%s: %s; %s", got[len(got)-1], last.Evidence, last.Message)
	if !slices.Equal(got, want) {
		p.t.Fatalf("the history is %q, want %q", got, want)
	}
}

// awaitRecommendation waits for a recommendation that contains a text.
func (p *piloted) awaitRecommendation(reason, text string) {
	p.t.Helper()
	matches := func(r mysqlv1.AutopilotRecommendation) bool {
		return r.Reason == reason && strings.Contains(r.Message+r.Evidence+r.Patch, text)
	}
	s := p.await(reason+" with "+text, func(s mysqlv1.AutopilotStatus) bool { return slices.ContainsFunc(s.Recommendations, matches) })
	r := s.Recommendations[slices.IndexFunc(s.Recommendations, matches)]
	p.logf("%s: %s (%s) %s", r.Reason, r.Message, r.Evidence, r.Patch)
}

// expectUndisturbed checks that the spec was not written, and that no member restarted or waits for a restart.
func (p *piloted) expectUndisturbed() {
	p.t.Helper()
	now := read(p.t, p.c)
	if now.Generation != p.c.Generation {
		p.t.Errorf("the generation went from %d to %d", p.c.Generation, now.Generation)
	}
	if after := serverProcesses(p.t, p.c); !maps.Equal(p.processes, after) {
		p.t.Errorf("the mysqld processes were %v and are %v", p.processes, after)
	}
	if !equality.Semantic.DeepEqual(now.Status.Rollout, p.c.Status.Rollout) {
		p.t.Errorf("the rollout was %+v and is %+v", p.c.Status.Rollout, now.Status.Rollout)
	}
	if err := framework.Is(now, mysqlv1.ConditionUpToDate, "True", mysqlv1.ReasonAllUpToDate); err != nil {
		p.t.Error(err)
	}
}

// expectSameRoles checks that neither the primary nor the in-sync set has changed in the meantime.
func (p *piloted) expectSameRoles() {
	p.t.Helper()
	was, now := p.c.Status.HA, read(p.t, p.c).Status
	if now.HA.Epoch != was.Epoch || now.HA.Revision != was.Revision {
		p.t.Errorf("the roles were %+v and are %+v, after %+v", was, now.HA, now.Decisions)
	}
}

func (p *piloted) countEvents(reason string) int {
	p.t.Helper()
	list := &corev1.EventList{}
	must(p.t, env.List(p.t.Context(), list, client.InNamespace(p.c.Namespace), client.MatchingFields{"reason": reason}))
	return len(list.Items)
}

// whileWriting verifies that no write is lost that was acknowledged during a scenario.
func (p *piloted) whileWriting(scenario func()) {
	p.t.Helper()
	load := application(p.t, p.c).load(p.t, "-writers", "1", "-rows-only", "-pause", "200ms")
	got := verifyLoad(p.t, load, func(*framework.Load) { scenario() })
	p.logf("the longest write gap was %d ms", got.GapMilliseconds)
}

// ownVolumes selects volumes that have their own file system, so that they can be slowed and report their own size.
func ownVolumes(s *mysqlv1.MySQLClusterSpec) {
	if env.StorageClass != "" {
		s.Storage.StorageClassName = &env.StorageClass
	}
}
