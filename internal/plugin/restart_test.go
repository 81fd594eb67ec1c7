// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// answersRestart stands in for the operator: it calls answer for each restart request and then removes the annotation.
// The plugin itself may not delete anything.
func answersRestart(t *testing.T, answer func(context.Context, client.Client, mysqlv1.RestartRequest) error) interceptor.Funcs {
	t.Helper()
	return interceptor.Funcs{
		Delete: func(_ context.Context, _ client.WithWatch, o client.Object, _ ...client.DeleteOption) error {
			t.Errorf("the plugin deleted %s", o.GetName())
			return nil
		},
		Patch: func(ctx context.Context, api client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			if err := api.Patch(ctx, o, p, opts...); err != nil {
				return err
			}
			c := o.(*mysqlv1.MySQLCluster)
			if err := answer(ctx, api, restartRequestOf(c)); err != nil {
				return err
			}
			delete(c.Annotations, naming.AnnotationRestart)
			return api.Update(ctx, c)
		},
	}
}

// recreatesPod answers a request by replacing the pod with one that has the given readiness.
func recreatesPod(t *testing.T, ready corev1.ConditionStatus) interceptor.Funcs {
	t.Helper()
	return answersRestart(t, func(ctx context.Context, api client.Client, r mysqlv1.RestartRequest) error {
		if r.ID == "" || r.Instance != "orders-2" || r.Pod != "old-orders-2" {
			t.Errorf("the request is %+v", r)
		}
		pod := newPod(r.Instance, "new", ready)
		return errors.Join(api.Delete(ctx, pod), api.Create(ctx, pod))
	})
}

func TestRestartWaitsForTheNewPod(t *testing.T) {
	r := run(t, recreatesPod(t, corev1.ConditionTrue), pods(healthy()), "", "restart", "orders", "orders-2")
	if r.err != nil {
		t.Fatal(r.err)
	}
	mustContain(t, r.reported, "writes continue")
	mustContain(t, r.out, "orders-2 is Ready again")
}

func TestRestartReportsWhyItDidNotFinish(t *testing.T) {
	refuses := func(ctx context.Context, api client.Client, r mysqlv1.RestartRequest) error {
		return api.Create(ctx, new(event(0, "Warning", "RequestRefused", "Request "+r.ID+": orders-2 was not restarted: orders-1 is not Ready")))
	}
	drops := func(context.Context, client.Client, mysqlv1.RestartRequest) error { return nil }
	for want, reacts := range map[string]interceptor.Funcs{
		"orders-2 was not restarted: orders-1 is not Ready":                       answersRestart(t, refuses),
		"refused, withdrawn or replaced":                                          answersRestart(t, drops),
		"kubectl annotate -n shop mysqlcluster orders mysql.keelson.dev/restart-": {},
		"was restarted but is not in sync yet":                                    recreatesPod(t, corev1.ConditionFalse),
	} {
		synctest.Test(t, func(t *testing.T) {
			r := run(t, reacts, pods(healthy()), "", "restart", "orders", "orders-2", "--timeout=5s")
			if r.err == nil {
				t.Fatalf("want an error that contains %q", want)
			}
			mustContain(t, r.err.Error(), want)
		})
	}
}

func TestRestartWithoutTimeoutLeavesTheRequest(t *testing.T) {
	r := run(t, interceptor.Funcs{}, pods(healthy()), "", "restart", "orders", "orders-2", "--timeout=0")
	c := &mysqlv1.MySQLCluster{}
	if err := errors.Join(r.err, r.api.Get(t.Context(), client.ObjectKeyFromObject(healthy()), c)); err != nil {
		t.Fatal(err)
	}
	mustContain(t, renderWhy(c, liveCounts{}, nil, now), "Pending request: restart orders-2.")
}

func restartOfOrders1(at time.Time) string {
	return `{"id":"r","object":"uid-1","instance":"orders-1","pod":"old-orders-1","time":"` + at.Format(time.RFC3339) + `"}`
}

func TestRestartIgnoresAnExpiredRequest(t *testing.T) {
	c := healthy()
	c.Annotations = map[string]string{naming.AnnotationRestart: restartOfOrders1(now.Add(-time.Hour))}
	if text := renderWhy(c, liveCounts{}, nil, now); strings.Contains(text, "Pending request") {
		t.Errorf("why shows an expired request:\n%s", text)
	}
	if r := run(t, interceptor.Funcs{}, pods(c), "", "restart", "orders", "orders-2", "--timeout=0"); r.err != nil {
		t.Error(r.err)
	}
}

func TestRestartIsRefusedBeforeARequestIsSent(t *testing.T) {
	const twoAtOnce, unfence = "two instances are never restarted at once", "kubectl mysql unfence -n shop orders orders-1"
	inSync := func(n int) *mysqlv1.MySQLCluster { // in the order orders-0, orders-2, orders-1
		c := healthy()
		c.Status.HA.InSync = c.Status.HA.InSync[:n]
		return c
	}
	notReady := pods(healthy())
	notReady[2] = newPod("orders-1", "x", corev1.ConditionFalse)
	fenced, pending := inSync(2), healthy()
	fenced.Annotations = map[string]string{naming.AnnotationFence("orders-1"): string(fenced.UID)}
	pending.Annotations = map[string]string{naming.AnnotationRestart: restartOfOrders1(now)}
	for name, test := range map[string]struct {
		objects        []client.Object
		instance, want string
	}{
		"other not Ready":         {notReady, "orders-0", twoAtOnce + ". If orders-0 is down too: kubectl delete -n shop pod orders-0"},
		"other has no pod":        {pods(healthy())[:3], "orders-0", twoAtOnce},
		"other not in sync":       {pods(inSync(2)), "orders-0", twoAtOnce},
		"other request pending":   {pods(pending), "orders-2", "a restart of orders-1 is pending"},
		"other fenced":            {pods(fenced.DeepCopy()), "orders-2", unfence},
		"fenced":                  {pods(fenced.DeepCopy()), "orders-1", unfence},
		"no pod":                  {pods(healthy())[:3], "orders-2", "orders-2 has no pod"},
		"primary without replica": {pods(inSync(1)), "orders-0", "no replica is in sync"},
	} {
		t.Run(name, func(t *testing.T) {
			sent := answersRestart(t, func(context.Context, client.Client, mysqlv1.RestartRequest) error {
				return errors.New("a request was sent")
			})
			r := run(t, sent, test.objects, "", "restart", "orders", test.instance, "--timeout=0")
			if r.err == nil {
				t.Fatal("the restart was not refused")
			}
			mustContain(t, r.err.Error(), test.want)
		})
	}
}

func TestRestartDoesNotSuggestDeletingTheLastFailoverCandidate(t *testing.T) {
	c := healthy()
	set(c, mysqlv1.ConditionAvailable, metav1.ConditionFalse, "PrimaryLost", "orders-0 is unreachable")
	if err := checkRestart(c, nil, "orders-2", now); err == nil || strings.Contains(err.Error(), "kubectl delete") {
		t.Errorf("checkRestart() = %v", err)
	}
}

func TestRestartDoesNotSuggestDeletingAPodWithATerminatingPVC(t *testing.T) {
	for name, test := range map[string]struct {
		affected []int
		suggests bool
	}{
		"this instance":    {[]int{0, 1}, false},
		"another instance": {[]int{1}, true},
	} {
		c := healthy()
		c.Status.HA.InSync = c.Status.HA.InSync[:1]
		set(c, mysqlv1.ConditionDegraded, metav1.ConditionTrue, "VolumeClaimDeleted", "any text")
		for _, n := range test.affected {
			c.Status.Instances[n].Reasons = []string{"VolumeClaimDeleted"}
		}
		if err := checkRestart(c, nil, "orders-0", now); err == nil || strings.Contains(err.Error(), "kubectl delete") != test.suggests {
			t.Errorf("%s: checkRestart() = %v", name, err)
		}
	}
}

func TestRestartIsRefusedWithoutAnOperator(t *testing.T) {
	scheme, err := newScheme()
	if err != nil {
		t.Fatal(err)
	}
	s := session{api: fake.NewClientBuilder().WithScheme(scheme).WithObjects(pods(healthy())...).Build(), Tool: Tool{
		Clock: stillClock{},
		ReadMetrics: func(context.Context, genericclioptions.RESTClientGetter, types.NamespacedName) ([]byte, error) {
			return []byte(watchedMetric + " 0\n"), nil
		},
	}}
	if err := s.restart(t.Context(), healthy(), "orders-2", 0); err == nil || !strings.Contains(err.Error(), "no operator is connected") {
		t.Errorf("restart() = %v", err)
	}
}

func TestRestartDescribesItsEffectOnClients(t *testing.T) {
	two := healthy()
	two.Status.HA.InSync = two.Status.HA.InSync[:2] // orders-0 and orders-2; each write must be on both
	for _, test := range []struct {
		cluster        *mysqlv1.MySQLCluster
		instance, want string
	}{
		{healthy(), "orders-0", "takes over"},
		{healthy(), "orders-1", "writes continue"},
		{two, "orders-0", "writes block until enough are back"},
		{two, "orders-2", "Writes block until orders-2 is back"},
		{two, "orders-1", "writes continue"},
	} {
		mustContain(t, consequence(test.cluster, test.instance), test.want)
	}
}
