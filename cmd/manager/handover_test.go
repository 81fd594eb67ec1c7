// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/onsi/gomega"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// startElected starts an operator that only takes part in leader election. The returned function stops it.
func startElected(t *testing.T, namespace string) (mgr ctrl.Manager, stop func()) {
	t.Helper()
	return startReplica(t, server.Config(t), namespace, defaultLease())
}

func startReplica(t *testing.T, config *rest.Config, namespace string, lease leaseTimes) (mgr ctrl.Manager, stop func()) {
	t.Helper()
	options := &operatorOptions{leaderElection: true, lease: lease, podNamespace: namespace, metricsAddress: "0", probeAddress: "0"}
	mgr, err := newManager(t.Context(), config, options, &pki.Store{})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- mgr.Start(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("the manager ended with %v", err)
		}
	})
	t.Cleanup(stop)
	return mgr, stop
}

func awaitElected(t *testing.T, mgr ctrl.Manager) {
	t.Helper()
	gomega.NewWithT(t).Eventually(leader.Of(mgr).Leads, time.Minute).Should(gomega.BeTrue(), "it leads")
}

// leaseTransport counts the answered requests for a Lease, and holds them all while slow is set.
type leaseTransport struct {
	answered *atomic.Int64
	slow     *atomic.Bool
	next     http.RoundTripper
}

func (l leaseTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	if !strings.HasSuffix(request.URL.Path, "/leases/"+leaderElectionID) {
		return l.next.RoundTrip(request)
	}
	if l.slow.Load() {
		<-request.Context().Done()
		return nil, request.Context().Err()
	}
	defer l.answered.Add(1)
	return l.next.RoundTrip(request)
}

func watchedLease(t *testing.T) (*rest.Config, leaseTransport) {
	t.Helper()
	config, shared := server.Config(t), leaseTransport{answered: &atomic.Int64{}, slow: &atomic.Bool{}}
	config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return leaseTransport{shared.answered, shared.slow, next}
	})
	return config, shared
}

// No failover can happen until the standby has taken over. Here both the Lease and the retry period outlast the test.
func TestStandbyTakesOverAsSoonAsLeaderStops(t *testing.T) {
	namespace := server.Namespace(t)
	holder := func() string {
		lease := &coordinationv1.Lease{}
		if err := server.Client(t).Get(t.Context(), types.NamespacedName{Namespace: namespace, Name: leaderElectionID}, lease); err != nil {
			t.Fatal(err)
		}
		return ptr.Deref(lease.Spec.HolderIdentity, "")
	}
	long := leaseTimes{duration: 3 * time.Hour, renewDeadline: 2 * time.Hour, retryPeriod: time.Hour}
	first, stop := startReplica(t, server.Config(t), namespace, long)
	awaitElected(t, first)
	old := holder()
	config, requests := watchedLease(t)
	second, _ := startReplica(t, config, namespace, long)
	gomega.NewWithT(t).Eventually(requests.answered.Load, time.Minute).Should(gomega.BeNumerically(">", 0), "its first attempt")
	if leader.Of(second).Leads() {
		t.Error("two replicas lead")
	}
	stop()
	if now := holder(); now == old {
		t.Errorf("%s has ended and still holds the Lease", now)
	}
	awaitElected(t, second)
}

// An operator that exited instead would be in CrashLoopBackOff after a few slow periods, with no failover for minutes.
func TestLeaderStopsActingOnSlowAPIServerAndLeadsAgain(t *testing.T) {
	g, namespace := gomega.NewWithT(t), server.Namespace(t)
	config, requests := watchedLease(t)
	mgr, _ := startReplica(t, config, namespace, defaultLease())
	var reconciled sync.Map // by name: whether the replica was the leader
	err := leader.Complete(mgr, ctrl.NewControllerManagedBy(mgr).For(&corev1.ConfigMap{}), controller.Options{SkipNameValidation: new(true)},
		reconcile.Func(func(_ context.Context, request reconcile.Request) (reconcile.Result, error) {
			reconciled.LoadOrStore(request.String(), leader.Of(mgr).Leads())
			return reconcile.Result{}, nil
		}))
	g.Expect(err).NotTo(gomega.HaveOccurred())

	for _, name := range []string{"first-outage", "second-outage"} {
		awaitElected(t, mgr)
		requests.slow.Store(true)
		g.Eventually(leader.Of(mgr).Leads, time.Minute).Should(gomega.BeFalse(), "it gives up the lead")
		object := &corev1.ConfigMap{Namespace: namespace, Name: name, Labels: map[string]string{naming.LabelCluster: "db"}}
		g.Expect(server.Client(t).Create(t.Context(), object)).To(gomega.Succeed())
		key := types.NamespacedName{Namespace: namespace, Name: name}
		g.Eventually(func() error { return mgr.GetCache().Get(t.Context(), key, object) }, time.Minute).Should(gomega.Succeed(), "its cache keeps running")

		requests.slow.Store(false)
		g.Eventually(func() any { led, _ := reconciled.Load(key.String()); return led }, time.Minute).
			Should(gomega.Equal(true), "the change is reconciled, and only after it leads again")
	}
}
