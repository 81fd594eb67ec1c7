// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

func (s *testSite) failsOver(t *testing.T) {
	t.Helper()
	before := read(t, s.c)
	killMysqld(t, s.c.Namespace, before.Status.HA.Primary)
	s.await(t, "another primary", func(c *mysqlv1.MySQLCluster) bool { return framework.Replaced(before, c) == nil })
}

func (s *testSite) killAgent(t *testing.T) {
	t.Helper()
	must(t, s.DeleteAllOf(t.Context(), &corev1.Pod{}, client.InNamespace(s.c.Namespace), client.MatchingLabels{naming.LabelTask: "site"}, client.GracePeriodSeconds(0)))
}

func (s *testSite) killOperator(t *testing.T) {
	t.Helper()
	must(t, s.DeleteAllOf(t.Context(), &corev1.Pod{}, client.InNamespace(naming.OperatorNamespace), client.GracePeriodSeconds(0)))
}

// disturbed runs a fault at one step of a switchover: 0 requested, 1 closing, 2 handed over, 3 promoted. The latency
// makes the steps last. It returns the site that leads afterwards.
func (p *sitePair) disturbed(t *testing.T, from *testSite, step int, fault func(*testing.T)) *testSite {
	t.Helper()
	p.setLatency(400 * time.Millisecond)
	p.commit(t, from.other)
	at := []*testSite{from, from, from, from.other}[step].await(t, fmt.Sprint("step ", step), func(c *mysqlv1.MySQLCluster) bool {
		role := c.Status.Sites.Role
		return []bool{true, role != mysqlv1.SitePrimary, role == mysqlv1.SiteStandby, role == mysqlv1.SitePrimary}[step]
	})
	t.Logf("the fault of step %d begins at: %s", step, describeSite(at))
	fault(t)
	p.setLatency(regionLatency)
	end := from.await(t, "the end of the switchover", func(c *mysqlv1.MySQLCluster) bool {
		return c.Status.Sites.Primary.Term == p.term || c.Status.Sites.AbortedTerm == p.term
	})
	if end.Status.Sites.AbortedTerm == p.term {
		from.opens(t)
		p.commit(t, from.other)
	}
	from.other.leads(t)
	return from.other
}

const regionLatency = 40 * time.Millisecond

func TestSitesSurviveFailovers(t *testing.T) {
	p := newSites(t, "three_instances").startThroughRelays(t, 0)
	p.discardedTransactionStaysAway(t)
	p.underLoad(t, func(load *framework.Load) {
		from := p.east
		for _, step := range []int{1, 1, 2, 2} { // east is the old and the new site in turn
			from = p.disturbed(t, from, step, p.east.failsOver)
			must(t, load.Flows(t.Context()))
		}
		for _, step := range []int{1, 2} {
			from = p.disturbed(t, from, step, func(t *testing.T) { t.Helper(); p.east.killAgent(t); p.west.killAgent(t) })
		}
	})
}

// discardedTransactionStaysAway lets the primary send a transaction that no replica stores, and then fail.
func (p *sitePair) discardedTransactionStaysAway(t *testing.T) {
	t.Helper()
	c := read(t, p.east.c)
	signal := func(name string, ordinals ...int) {
		for _, n := range ordinals {
			must(t, env.SignalMysqld(t.Context(), framework.Container{Namespace: c.Namespace, Pod: naming.Instance(c.Name, n), Name: naming.ContainerMySQL}, name))
		}
	}
	pod, err := env.Run(t.Context(), env.Application(c.Namespace, "discarded", naming.SecretApp(c.Name)))
	must(t, err)
	signal("STOP", 1, 2)
	app{Container: pod, cluster: c.Name}.waits(t, "INSERT INTO notes VALUES (0)")
	signal("STOP", 0)
	signal("KILL", 1, 2)
	must(t, env.Destroy(t.Context(), c.Namespace, c.Status.HA.Primary))
	another(t, c)
	p.east.passesOn(t, "kept")
	p.west.answers(t, allNotes, "kept")
	p.east.leads(t)
}

func TestSitesOnTwoKubernetesClusters(t *testing.T) {
	kubeconfig := os.Getenv("E2E_SECOND_KUBECONFIG")
	if kubeconfig == "" {
		t.Skip("not run: E2E_SECOND_KUBECONFIG does not name a second cluster; run make e2e-disaster")
	}
	t.Setenv("E2E_KUBECONFIG", kubeconfig)
	second, err := framework.Connect()
	must(t, err)
	c := manifest(t, namespace(t), "one_instance")
	ns := &corev1.Namespace{Name: c.Namespace}
	must(t, second.Create(t.Context(), ns))
	t.Cleanup(func() { must(t, second.DeleteNamespace(context.WithoutCancel(t.Context()), ns)) })
	p := pairOf(t, &testSite{Kubernetes: env, c: c}, &testSite{Kubernetes: second, c: c.DeepCopy()}).startThroughRelays(t, regionLatency)
	p.underLoad(t, func(load *framework.Load) {
		p.switchTo(t, p.west, load)
		from := p.west
		for n := range 8 { // at each step, west is the old and the new site in turn
			must(t, load.Mark(t.Context()))
			from = p.disturbed(t, from, n/2, p.west.killOperator)
			must(t, load.Flows(t.Context()))
		}
	})
}
