// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"bytes"
	"context"
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// stillClock always returns now, but its timers fire normally.
type stillClock struct{ clock.RealClock }

func (stillClock) Now() time.Time                  { return now }
func (stillClock) Since(t time.Time) time.Duration { return now.Sub(t) }

// ran is the result of a command.
type ran struct {
	out, reported string
	api           client.Client
	err           error
}

// run runs a command line against a fake API server that holds the objects. reacts stands in for the operator.
func run(t *testing.T, reacts interceptor.Funcs, objects []client.Object, input string, args ...string) ran {
	t.Helper()
	scheme, err := newScheme()
	if err != nil {
		t.Fatal(err)
	}
	api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).WithStatusSubresource(&mysqlv1.MySQLCluster{}).
		WithInterceptorFuncs(reacts).
		WithIndex(&corev1.Event{}, eventOf, func(o client.Object) []string { return []string{string(o.(*corev1.Event).InvolvedObject.UID)} }).
		Build()
	var stdout, stderr bytes.Buffer
	tool := Tool{
		Streams: genericiooptions.IOStreams{In: strings.NewReader(input), Out: &stdout, ErrOut: &stderr},
		Clock:   stillClock{}, Version: "test",
		Connect: func(genericclioptions.RESTClientGetter, genericiooptions.IOStreams) (client.Client, error) {
			return api, nil
		},
		Exec: managers(nil).Exec,
		ReadMetrics: func(context.Context, genericclioptions.RESTClientGetter, types.NamespacedName) ([]byte, error) {
			return []byte(lagMetric + " 7\n"), nil
		},
	}
	command := tool.Command()
	command.SetArgs(append(args, "--namespace", "shop"))
	err = command.ExecuteContext(t.Context())
	return ran{out: stdout.String(), reported: stderr.String(), api: api, err: err}
}

func pods(c *mysqlv1.MySQLCluster) []client.Object {
	list := []client.Object{c}
	for _, name := range instanceNames(c) {
		list = append(list, newPod(name, "old-"+name, corev1.ConditionTrue))
	}
	return list
}

func newPod(name, uid string, ready corev1.ConditionStatus) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, UID: types.UID(uid), Labels: map[string]string{naming.LabelCluster: "orders"}},
		Status:     corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: ready}}},
	}
}

// operator answers each promote request by changing status.ha and recording an event.
func operator(t *testing.T, answer func(*mysqlv1.HAStatus, mysqlv1.PromoteRequest) (note string)) interceptor.Funcs {
	t.Helper()
	return interceptor.Funcs{Patch: func(ctx context.Context, api client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if err := api.Patch(ctx, o, p, opts...); err != nil {
			return err
		}
		c := o.(*mysqlv1.MySQLCluster)
		var r mysqlv1.PromoteRequest
		if err := json.Unmarshal([]byte(c.Annotations[naming.AnnotationPromote]), &r); err != nil {
			t.Errorf("the annotation cannot be read: %v", err)
		}
		if r.ID == "" || r.Object != "uid-1" {
			t.Errorf("request %+v lacks its ID, or the UID of the cluster", r)
		}
		note := answer(c.Status.HA, r)
		if note != "" {
			e := event(0, "Warning", "RequestRefused", "Request "+r.ID+": "+note)
			if err := api.Create(ctx, &e); err != nil {
				return err
			}
		}
		return api.Status().Update(ctx, c)
	}}
}

func promotes(ha *mysqlv1.HAStatus, r mysqlv1.PromoteRequest) string {
	ha.Primary, ha.Answered = r.Instance, r.ID
	return ""
}

func mustContain(t *testing.T, text, want string) {
	t.Helper()
	if !strings.Contains(text, want) {
		t.Errorf("%q does not say %q", text, want)
	}
}

func TestPromoteReportsSuccess(t *testing.T) {
	r := run(t, operator(t, promotes), []client.Object{healthy()}, "", "promote", "orders", "orders-1")
	if r.err != nil {
		t.Fatal(r.err)
	}
	mustContain(t, r.out, "orders-1 is the primary and accepts writes")
}

func TestPromoteReportsRefusal(t *testing.T) {
	refuses := operator(t, func(ha *mysqlv1.HAStatus, r mysqlv1.PromoteRequest) string {
		ha.Answered = r.ID
		return "orders-2 was not promoted: it does not answer"
	})
	r := run(t, refuses, []client.Object{healthy()}, "", "promote", "orders", "orders-2")
	if r.err == nil {
		t.Fatal("a refusal is no success")
	}
	mustContain(t, r.reported, "it does not answer; the primary is orders-0")
}

func TestRefusalWithoutAnEventIsARefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		refuses := operator(t, func(ha *mysqlv1.HAStatus, r mysqlv1.PromoteRequest) string { ha.Answered = r.ID; return "" })
		r := run(t, refuses, []client.Object{healthy()}, "", "promote", "orders", "orders-2")
		if r.err == nil {
			t.Fatal("a refusal is no success")
		}
		mustContain(t, r.err.Error(), "rejected or aborted the request")
	})
}

func TestUnansweredPromoteExplainsHowToWithdraw(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := run(t, interceptor.Funcs{}, []client.Object{healthy()}, "", "promote", "orders", "orders-1", "--force")
		if r.err == nil {
			t.Fatal("no answer is no success")
		}
		mustContain(t, r.err.Error(), "kubectl annotate -n shop mysqlcluster orders mysql.keelson.dev/promote-")
		c := &mysqlv1.MySQLCluster{}
		if err := r.api.Get(t.Context(), client.ObjectKeyFromObject(healthy()), c); err != nil {
			t.Fatal(err)
		}
		if r := requestOf(c); r.Instance != "orders-1" || !r.Force || r.AcceptDataLoss {
			t.Errorf("the request is %+v", r)
		}
	})
}

func TestLossIsAcceptedOnlyByTypingTheName(t *testing.T) {
	tests := map[string]struct {
		input string
		args  []string
		want  bool
	}{
		"another name":     {input: "orders-1\n"},
		"nothing":          {input: ""},
		"yes":              {input: "yes\n"},
		"the name":         {input: "orders-2\n", want: true},
		"not asked at all": {args: []string{"--yes"}, want: true},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			asked := false
			reacts := operator(t, func(ha *mysqlv1.HAStatus, r mysqlv1.PromoteRequest) string {
				asked = r.AcceptDataLoss
				return promotes(ha, r)
			})
			args := append([]string{"promote", "orders", "orders-2", "--accept-data-loss"}, test.args...)
			r := run(t, reacts, []client.Object{healthy()}, test.input, args...)
			if asked != test.want || (r.err == nil) != test.want {
				t.Errorf("asked = %t, error %v, want %t", asked, r.err, test.want)
			}
			if len(test.args) == 0 {
				mustContain(t, r.reported, "only on orders-0, orders-1 will be lost")
			}
		})
	}
}

func TestPromoteRejectsPausedClusterAndUnknownInstance(t *testing.T) {
	paused := healthy()
	paused.Annotations = map[string]string{naming.AnnotationPaused: "true"}
	for want, c := range map[string]*mysqlv1.MySQLCluster{"is paused": paused, "has no instance orders-7": healthy()} {
		instance := "orders-1"
		if c != paused {
			instance = "orders-7"
		}
		r := run(t, interceptor.Funcs{}, []client.Object{c}, "", "promote", "orders", instance)
		if r.err == nil {
			t.Fatalf("want an error that says %q", want)
		}
		mustContain(t, r.err.Error(), want)
	}
}

func TestAnAnswerIsReadFromWhatTheOperatorStored(t *testing.T) {
	r := mysqlv1.PromoteRequest{ID: "r1", Object: "uid-1", Instance: "orders-1"}
	tests := map[string]struct {
		change func(*mysqlv1.MySQLCluster)
		want   answerState
		says   string
	}{
		"under way":      {func(*mysqlv1.MySQLCluster) {}, answerPending, "Switchover to orders-1"},
		"not begun":      {func(c *mysqlv1.MySQLCluster) { c.Status.HA.Step = "" }, answerPending, "Waiting"},
		"replaced":       {func(c *mysqlv1.MySQLCluster) { c.Annotations = nil }, answerRefused, "withdrawn"},
		"done, not open": {func(c *mysqlv1.MySQLCluster) { promotes(c.Status.HA, r); c.Status.HA.Opened = false }, answerOpening, "will open when"},
		"done":           {func(c *mysqlv1.MySQLCluster) { promotes(c.Status.HA, r) }, answerDone, "accepts writes"},
		"done, and writes wait": {func(c *mysqlv1.MySQLCluster) {
			promotes(c.Status.HA, r)
			set(c, mysqlv1.ConditionAvailable, metav1.ConditionFalse, "TooFewInSync", "writes wait")
		}, answerOpening, "does not accept writes"},
		"done, then lost": {func(c *mysqlv1.MySQLCluster) { c.Status.HA.Answered = "r1" }, answerUnexplained, "the primary is orders-0"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			c := switching()
			test.change(c)
			got := answerTo(c, nil, r)
			if got.state != test.want {
				t.Errorf("answerTo() = %+v, want state %d", got, test.want)
			}
			mustContain(t, got.text, test.says)
		})
	}
}

func TestNamesAreCompleted(t *testing.T) {
	for _, test := range []struct {
		args []string
		want string
	}{
		{[]string{"__complete", "promote", ""}, "orders\n"},
		{[]string{"__complete", "promote", "orders", ""}, "orders-0\norders-1\norders-2\n"},
	} {
		scheme, _ := newScheme()
		api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(healthy()).Build()
		open := func() (session, error) { return session{api: api, namespace: "shop"}, nil }
		cmd := promoteCommand(open)
		cmd.SetContext(t.Context())
		got, _ := complete(open, true)(cmd, test.args[2:len(test.args)-1], "")
		if text := strings.Join(got, "\n") + "\n"; text != test.want {
			t.Errorf("%v: %q, want %q", test.args, text, test.want)
		}
	}
}

func TestStatusAndWhyReadTheCluster(t *testing.T) {
	e := event(0, "Normal", "Opened", "orders-0 accepts writes")
	other := event(0, "Normal", "Bootstrapped", "of another cluster")
	other.InvolvedObject.UID = "uid-2"
	objects := append(pods(healthy()), &e, &other)
	r := run(t, interceptor.Funcs{}, objects, "", "status", "orders")
	if r.err != nil {
		t.Fatal(r.err)
	}
	mustContain(t, r.out, "orders-0, accepts writes")
	r = run(t, interceptor.Funcs{}, objects, "", "why", "orders")
	if r.err != nil {
		t.Fatal(r.err)
	}
	mustContain(t, r.out, "Opened")
	if strings.Contains(r.out, "another cluster") {
		t.Errorf("events of another cluster are shown:\n%s", r.out)
	}
	if r := run(t, interceptor.Funcs{}, nil, "", "why", "orders"); r.err == nil {
		t.Error("a cluster that does not exist is explained")
	}
}

// While the operator is down, the status still shows a failed primary as healthy.
func TestStaleStatusIsFlagged(t *testing.T) {
	objects := append(pods(healthy())[:1], newPod("orders-0", "u-0", corev1.ConditionFalse))
	for _, command := range []string{"status", "why"} {
		r := run(t, interceptor.Funcs{}, objects, "", command, "orders")
		if r.err != nil {
			t.Fatal(r.err)
		}
		mustContain(t, r.out, "The status below is out of date: orders-0 is no longer Ready.")
	}
}

func TestStatusFromBeforeAChangeOfPrimaryIsFlagged(t *testing.T) {
	c := healthy()
	c.Status.Primary, c.Status.HA.Primary = "orders-0", "orders-1"
	mustContain(t, renderStatus(c, liveCounts{}), "The primary has just changed to orders-1")
}
