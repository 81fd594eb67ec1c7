// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/test/framework"
)

// guard fails a test on any OOM kill, probe restart or failover in its namespaces that the test has not caused.
type guard struct {
	t          *testing.T
	namespaces []string
	abort      context.CancelFunc

	mutex  sync.Mutex
	seen   map[framework.Incident]bool
	caused func(framework.Incident) bool // nil while the test injects no fault
}

// guardContexts has the context of each top-level test that has a guard, by name.
var guardContexts sync.Map

// guarded returns a context that also ends when the test's guard finds an incident. Without it, the test would wait
// minutes for a cluster in a crash loop.
func guarded(t *testing.T) context.Context {
	top, _, _ := strings.Cut(t.Name(), "/")
	if ctx, found := guardContexts.Load(top); found {
		return ctx.(context.Context)
	}
	return t.Context()
}

// startGuard watches namespaces until a top-level test ends.
func startGuard(t *testing.T, namespaces ...string) *guard {
	t.Helper()
	ctx, abort := context.WithCancel(t.Context())
	guardContexts.Store(t.Name(), ctx)
	g := &guard{t: t, namespaces: namespaces, abort: abort, seen: map[framework.Incident]bool{}}
	t.Cleanup(func() {
		guardContexts.Delete(t.Name())
		g.verify(context.WithoutCancel(ctx))
	})
	everySecond(t, func(ctx context.Context) { _ = g.look(ctx, env.Incidents) }) // verify reports a lasting error
	return g
}

func (g *guard) look(ctx context.Context, list func(context.Context, string) ([]framework.Incident, error)) (failed error) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	for _, ns := range g.namespaces {
		found, err := list(ctx, ns)
		failed = errors.Join(failed, err)
		for _, i := range found {
			if !g.seen[i] && (g.caused == nil || !g.caused(i)) {
				g.t.Errorf("unexpected %s of %s/%s: %s", i.Kind, ns, i.Object, i.Evidence)
				g.abort()
			}
			g.seen[i] = true
		}
	}
	return failed
}

// verify also reads the kernel's counters, which takes too much CPU to do every second.
func (g *guard) verify(ctx context.Context) {
	if err := framework.Poll(ctx, 30*time.Second, func() error {
		return errors.Join(g.look(ctx, env.Incidents), g.look(ctx, env.KernelOOMKills))
	}); err != nil {
		g.t.Errorf("look for incidents: %v", err)
	}
}

// allow replaces the function that selects the incidents that the test causes. Earlier incidents are judged first.
func (g *guard) allow(caused func(framework.Incident) bool) {
	g.verify(g.t.Context())
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.caused = caused
}

func isFailover(i framework.Incident) bool { return i.Kind == framework.Failover }
