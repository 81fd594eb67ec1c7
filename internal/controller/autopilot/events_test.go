// SPDX-License-Identifier: Apache-2.0

package autopilot_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	eventsclient "k8s.io/client-go/kubernetes/typed/events/v1"
	kubeevents "k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/autopilot"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

func TestEachKillOfTheGuardGetsItsOwnEvent(t *testing.T) {
	api, err := eventsclient.NewForConfig(server.Config(t))
	if err != nil {
		t.Fatal(err)
	}
	broadcaster := kubeevents.NewBroadcaster(&kubeevents.EventSinkImpl{Interface: api})
	defer broadcaster.Shutdown()
	broadcaster.StartRecordingToSink(t.Context().Done())
	counters, err := metrics.NewAutopilot(prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	r := &autopilot.Reconciler{Metrics: counters, Events: events.NewRecorder(broadcaster.NewRecorder(server.Client(t).Scheme(), "test"), clock.RealClock{})}
	c := &mysqlv1.MySQLCluster{Namespace: server.Namespace(t), Name: "db", UID: "uid"}
	kills := make([]mysqlv1.AutopilotRecord, 10)
	for n := range kills {
		kills[n].Evidence = fmt.Sprint("Connection ", n)
	}
	r.AnnounceKills(c, kills)
	notes := map[string]bool{}
	err = wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
		list, err := api.Events(c.Namespace).List(ctx, metav1.ListOptions{})
		for _, e := range list.Items {
			notes[e.Note] = true
		}
		return len(notes) == len(kills), err
	})
	if err != nil {
		t.Errorf("got the events %v, want one for each of %d kills: %v", notes, len(kills), err)
	}
}
