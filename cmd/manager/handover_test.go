// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"sync"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// startElected starts an operator that only takes part in leader election. The returned function stops it.
func startElected(t *testing.T, namespace string) (mgr ctrl.Manager, stop func()) {
	t.Helper()
	options := &operatorOptions{leaderElection: true, lease: defaultLease(), podNamespace: namespace, metricsAddress: "0", probeAddress: "0"}
	mgr, err := newManager(t.Context(), server.Config(t), options, &pki.Store{})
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
	select {
	case <-mgr.Elected():
	case <-time.After(time.Minute):
		t.Fatal("it does not lead after a minute")
	}
}

// No failover can happen while the standby waits for the old leader's Lease to expire.
func TestStoppedLeaderReleasesLease(t *testing.T) {
	namespace := server.Namespace(t)
	holder := func() string {
		lease := &coordinationv1.Lease{}
		if err := server.Client(t).Get(t.Context(), types.NamespacedName{Namespace: namespace, Name: leaderElectionID}, lease); err != nil {
			t.Fatal(err)
		}
		return ptr.Deref(lease.Spec.HolderIdentity, "")
	}
	first, stop := startElected(t, namespace)
	awaitElected(t, first)
	old := holder()
	second, _ := startElected(t, namespace)
	stop()
	if now := holder(); now == old {
		t.Errorf("%s has ended and still holds the Lease", now)
	}
	awaitElected(t, second)
}
