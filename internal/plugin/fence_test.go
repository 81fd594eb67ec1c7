// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// fences stands in for the operator and applies the fence annotation of orders-2.
func fences() interceptor.Funcs {
	return interceptor.Funcs{Patch: func(ctx context.Context, api client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if err := api.Patch(ctx, o, p, opts...); err != nil {
			return err
		}
		c := o.(*mysqlv1.MySQLCluster)
		i := &c.Status.Instances[2]
		i.State, i.InSync = "Running", true
		if c.Annotations[naming.AnnotationFence("orders-2")] == string(c.UID) {
			i.State, i.InSync = stateFenced, false
		}
		return api.Status().Update(ctx, c)
	}}
}

func TestFenceWaitsUntilTheInstanceIsStopped(t *testing.T) {
	r := run(t, fences(), []client.Object{healthy()}, "", "fence", "orders", "orders-2")
	if r.err != nil {
		t.Fatal(r.err)
	}
	mustContain(t, r.out, "orders-2 is stopped")

	c := &mysqlv1.MySQLCluster{}
	if err := r.api.Get(t.Context(), client.ObjectKeyFromObject(healthy()), c); err != nil {
		t.Fatal(err)
	}
	c.ResourceVersion = ""
	r = run(t, fences(), []client.Object{c}, "", "unfence", "orders", "orders-2")
	if r.err != nil {
		t.Fatal(r.err)
	}
	mustContain(t, r.out, "orders-2 is in sync again")
	if err := r.api.Get(t.Context(), client.ObjectKeyFromObject(c), c); err != nil {
		t.Fatal(err)
	}
	if len(c.Annotations) > 0 {
		t.Errorf("annotations are left: %v", c.Annotations)
	}
}

func TestPendingFenceExplainsHowToCancel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		waits := interceptor.Funcs{Patch: func(ctx context.Context, api client.WithWatch, o client.Object, _ client.Patch, _ ...client.PatchOption) error {
			c := o.(*mysqlv1.MySQLCluster)
			c.Status.Instances[2].Why = "will be fenced as soon as the other instances can continue without it"
			return api.Status().Update(ctx, c)
		}}
		r := run(t, waits, []client.Object{healthy()}, "", "fence", "orders", "orders-2")
		if r.err == nil {
			t.Fatal("an instance that runs is no success")
		}
		mustContain(t, r.reported, "orders-2: will be fenced as soon as the other instances can continue without it\n")
		mustContain(t, r.err.Error(), "kubectl mysql unfence -n shop orders orders-2")
	})
}

func TestUnfenceDoesNotPrintEarlierState(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := healthy()
		c.Annotations = map[string]string{naming.AnnotationFence("orders-2"): string(c.UID)}
		c.Status.Instances[2].State, c.Status.Instances[2].Why = stateFenced, "fenced by request"
		r := run(t, interceptor.Funcs{}, []client.Object{c}, "", "unfence", "orders", "orders-2")
		if r.err == nil || strings.Contains(r.reported, "orders-2: fenced") {
			t.Fatalf("stderr %q, error %v", r.reported, r.err)
		}
		mustContain(t, r.err.Error(), "is not in sync yet (Fenced: fenced")
	})
}

func TestUnfenceOfUnfencedInstanceIsRefused(t *testing.T) {
	r := run(t, fences(), []client.Object{healthy()}, "", "unfence", "orders", "orders-1")
	if r.err == nil {
		t.Fatal("want an error")
	}
	mustContain(t, r.err.Error(), "orders-1 is not fenced")
}
