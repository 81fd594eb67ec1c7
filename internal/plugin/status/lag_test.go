// SPDX-License-Identifier: Apache-2.0

package status

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/testing/plugintest"
)

const (
	lagCause  = "a long transaction on `app`.`events`, which has no primary key"
	lagRemedy = "If a replica lags:"
)

// lagging returns a Ready cluster in which orders-1 lags too much to serve reads.
func lagging() *mysqlv1.MySQLCluster {
	c := plugintest.Healthy()
	c.Status.Instances[1].Why = "lagging because it applies " + lagCause + "; will serve reads through orders-ro when it is less than 5s behind"
	return c
}

func TestStatusShowsCatchUpTime(t *testing.T) {
	replica := func(lag, catchUp float64) string {
		return fmt.Sprintln(lagMetric, lag) + fmt.Sprintln(catchUpMetric, catchUp)
	}
	for name, test := range map[string]struct {
		metrics        map[string]string
		want, unwanted []string
	}{
		"with estimates": {
			map[string]string{"orders-0": fmt.Sprintln(commitDelayMetric, 0), "orders-1": replica(130, 245), "orders-2": replica(2, 1.26), "reader": replica(0, 0)},
			[]string{"- node1", "4m5s node2", "1.3s node3", "Serving - 0.0s", "orders-1 is 2m10s behind the primary."},
			[]string{"orders-2 is", "delays commits"},
		},
		"while commits are delayed": {
			map[string]string{"orders-0": fmt.Sprintln(commitDelayMetric, 0.0125)},
			[]string{"orders-0 delays commits by 12.5ms", "within 5s (the default bound"},
			nil,
		},
		"with older managers": {
			map[string]string{"orders-1": fmt.Sprintln(lagMetric, 130)}, []string{"- - node2", "orders-1 is 2m10s behind the primary."}, nil,
		},
		"after it has caught up": {map[string]string{"orders-1": replica(0, 0)}, []string{"0.0s node2"}, []string{"behind the primary"}},
		"without permission":     {nil, []string{"- - node2", lagCause}, []string{"behind the primary", "delays commits"}},
	} {
		t.Run(name, func(t *testing.T) {
			c := lagging()
			c.Status.ReadReplicas = []mysqlv1.ReadReplicaStatus{{Name: "reader", Serving: true, State: mysqlv1.ReadReplicaServing}}
			got := strings.Join(strings.Fields(withMetrics(t, "status", c, test.metrics)), " ")
			for _, want := range test.want {
				plugintest.MustContain(t, got, want)
			}
			for _, unwanted := range test.unwanted {
				plugintest.MustNotContain(t, got, unwanted)
			}
		})
	}
}

func TestUnmetCatchUpBoundIsShown(t *testing.T) {
	c := plugintest.Healthy()
	plugintest.SetCondition(c, mysqlv1.ConditionCatchUpBounded, metav1.ConditionTrue, "WithinBound", "orders-1 is within the bound")
	plugintest.MustNotContain(t, renderStatus(c, liveCounts{})+renderWhy(c, liveCounts{}, nil, plugintest.Now), "CatchUpBounded")
	for status, reason := range map[metav1.ConditionStatus]string{metav1.ConditionFalse: "LongTransaction", metav1.ConditionUnknown: "NotMeasured"} {
		plugintest.SetCondition(c, mysqlv1.ConditionCatchUpBounded, status, reason, "the cause")
		plugintest.MustContain(t, strings.Join(strings.Fields(renderStatus(c, liveCounts{})), " "), fmt.Sprint("CatchUpBounded ", status, " ", reason, " the cause"))
		plugintest.MustContain(t, renderWhy(c, liveCounts{}, nil, plugintest.Now), reason+"\n  the cause")
	}
}

func TestWhyNamesTheCauseOfLagInAReadyCluster(t *testing.T) {
	r := kubectl.Run(t, interceptor.Funcs{}, plugintest.Pods(lagging()), "", "why", "orders")
	if r.Err != nil {
		t.Fatal(r.Err)
	}
	plugintest.MustContain(t, r.Out, "orders-1 is 7s behind the primary.")
	for _, text := range []string{r.Out, renderWhy(lagging(), liveCounts{}, nil, plugintest.Now)} {
		plugintest.MustContain(t, text, lagCause)
		plugintest.MustContain(t, text, lagRemedy)
		plugintest.MustNotContain(t, text, "No action is needed")
	}
}

func TestWhyShowsLaggingReadReplica(t *testing.T) {
	c := plugintest.Healthy()
	c.Status.ReadReplicas = []mysqlv1.ReadReplicaStatus{{Name: "reader", State: mysqlv1.ReadReplicaCatchingUp, Message: "applies `a\x1b[2J`"}}
	text := renderWhy(c, liveCounts{}, nil, plugintest.Now)
	plugintest.MustContain(t, text, "reader   applies `a")
	plugintest.MustContain(t, text, lagRemedy)
	plugintest.MustNotContain(t, text, "\x1b")
}

func TestWhyGivesNoLagRemedyForOtherProblems(t *testing.T) {
	c := plugintest.Healthy()
	c.Status.Instances[1].Why = "will be fenced as soon as the other instances can continue without it"
	plugintest.MustNotContain(t, withMetrics(t, "why", c, map[string]string{"orders-1": fmt.Sprintln(lagMetric, 0)}), lagRemedy)
}
