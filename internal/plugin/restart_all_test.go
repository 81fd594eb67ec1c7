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
)

func withRollout(status mysqlv1.RolloutStatus) *mysqlv1.MySQLCluster {
	c := healthy()
	c.Status.Rollout = &status
	return c
}

// acceptsRestartAll stands in for an operator that accepts the request and arrives at a status.
func acceptsRestartAll(status mysqlv1.RolloutStatus) interceptor.Funcs {
	return interceptor.Funcs{Patch: func(ctx context.Context, api client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if err := api.Patch(ctx, o, p, opts...); err != nil {
			return err
		}
		c := o.(*mysqlv1.MySQLCluster)
		if r := restartRequestOf(c); r.All {
			status.RestartRequest = r.ID
		}
		c.Status.Rollout = &status
		return api.Status().Update(ctx, c)
	}}
}

func TestRestartAllReportsTheResult(t *testing.T) {
	refuses := answersRestart(t, func(ctx context.Context, api client.Client, r mysqlv1.RestartRequest) error {
		return api.Create(ctx, new(event(0, "Warning", "RequestRefused", "Request "+r.ID+": orders was not restarted: orders-1 is fenced")))
	})
	for want, test := range map[string]struct {
		reacts interceptor.Funcs
		fails  bool
	}{
		"All instances are restarted":  {acceptsRestartAll(mysqlv1.RolloutStatus{Phase: mysqlv1.RolloutComplete}), false},
		"being rolled back: no image":  {acceptsRestartAll(mysqlv1.RolloutStatus{Phase: mysqlv1.RolloutRollingBack, Failure: "no image"}), true},
		"cannot continue yet: no node": {acceptsRestartAll(mysqlv1.RolloutStatus{Requested: true, Stalled: true, Message: "no node"}), true},
		"the restart continues":        {acceptsRestartAll(mysqlv1.RolloutStatus{Requested: true, Phase: mysqlv1.RolloutSoaking}), true},
		"orders-1 is fenced":           {refuses, true},
		"has not answered yet":         {interceptor.Funcs{}, true},
		"previous instance manager: crash": {acceptsRestartAll(mysqlv1.RolloutStatus{
			Phase: mysqlv1.RolloutComplete, OperatorUpgrade: &mysqlv1.OperatorUpgradeStatus{Failure: "crash"},
		}), true},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := run(t, test.reacts, pods(withRollout(mysqlv1.RolloutStatus{Phase: mysqlv1.RolloutComplete})), "", "restart", "orders", "--timeout=5s")
			if (r.err != nil) != test.fails {
				t.Fatalf("%s: error = %v", want, r.err)
			}
			if r.err != nil {
				r.out = r.err.Error()
			}
			mustContain(t, r.out, want)
		})
	}
}

func TestRestartAllRejectsPointlessRequests(t *testing.T) {
	complete := withRollout(mysqlv1.RolloutStatus{Phase: mysqlv1.RolloutComplete})
	for want, r := range map[string]ran{
		"not reconciled":    run(t, interceptor.Funcs{}, pods(healthy()), "", "restart", "orders"),
		"nothing to retry":  run(t, interceptor.Funcs{}, pods(complete.DeepCopy()), "", "restart", "orders", "--retry"),
		"omit the instance": run(t, interceptor.Funcs{}, pods(complete.DeepCopy()), "", "restart", "orders", "orders-1", "--retry"),
	} {
		if r.err == nil {
			t.Fatalf("want an error that contains %q", want)
		}
		mustContain(t, r.err.Error(), want)
	}
}

func TestStatusShowsBothVersionsDuringAnUpgrade(t *testing.T) {
	c := withRollout(mysqlv1.RolloutStatus{Phase: mysqlv1.RolloutUpdating})
	c.Spec.Version, c.Status.MySQL = "9.7.4", &mysqlv1.MySQLStatus{Version: "8.4.2"}
	if got := renderStatus(c, liveCounts{}); !strings.Contains(got, "8.4.2 on the primary, 9.7.4 requested") {
		t.Errorf("status:\n%s", got)
	}
}

func TestStatusShowsTheProgressOfAnUpdate(t *testing.T) {
	c := withRollout(mysqlv1.RolloutStatus{Revision: "b", Phase: mysqlv1.RolloutSoaking, PendingInstances: []string{"orders-0", "orders-1"}})
	mustContain(t, renderStatus(c, liveCounts{}), "Soaking, 1 of 3 instances done, to revision b; remaining: orders-0, orders-1")
}
