// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// step is something that takes time, with what the log of the operator or an instance says at its end.
type step struct{ name, message, reason string }

// switchoverSteps are those of a planned change of primary.
var switchoverSteps = []step{
	{"the request is stored", "Stored decision", "SwitchingOver"},
	{"the old primary is closed, and the new one stored", "Stored decision", "PromotingPrimary"},
	{"the last replica has logged in to it", "Replica receiver thread for channel", ""},
	{"that all have what it has is stored", "Stored decision", "Opening"},
	{"it is open", "Opened for writes", ""},
}

// shrinkSteps are those by which a primary goes on without a replica whose mysqld has ended.
var shrinkSteps = []step{
	{"mysqld has ended", "mysqld ended", ""},
	{"the set without it is stored", "Stored decision", "ReplicaLost"},
	{"it is locked out, the other one has the barrier, and commits wait for fewer", "Commits wait for fewer", ""},
}

// rewindSteps are those of an instance that must not start mysqld with the data it has.
var rewindSteps = []step{
	{"mysqld has ended", "mysqld ended", ""},
	{"transactions are cut off", "Cut transactions", ""},
	{"mysqld is started again", "Starting mysqld", ""},
}

// everywhere returns the pods of the operator and a cluster.
func everywhere(ctx context.Context, k keelson) ([]corev1.Pod, error) {
	var out []corev1.Pod
	for _, namespace := range []string{naming.OperatorNamespace, k.Namespace} {
		pods := &corev1.PodList{}
		if err := env.List(ctx, pods, client.InNamespace(namespace)); err != nil {
			return nil, err
		}
		out = append(out, pods.Items...)
	}
	return out, nil
}

// moments returns when each step ended for the last time, by the logs of these pods since then.
func moments(ctx context.Context, steps []step, since time.Time, pods ...corev1.Pod) ([]time.Time, error) {
	out := make([]time.Time, len(steps))
	for _, p := range pods {
		log, err := env.Core.CoreV1().Pods(p.Namespace).GetLogs(p.Name, &corev1.PodLogOptions{SinceTime: &metav1.Time{Time: since}}).DoRaw(ctx)
		if err != nil {
			return nil, fmt.Errorf("log of %s: %w", p.Name, err)
		}
		note(steps, out, log)
	}
	for i, at := range out {
		if at.IsZero() {
			return nil, fmt.Errorf("no log says that %s", steps[i].name)
		}
	}
	return out, nil
}

func note(steps []step, moments []time.Time, log []byte) {
	for line := range bytes.Lines(log) {
		var entry struct {
			TS, Time    time.Time // the operator's, and an instance's
			Msg, Reason string
		}
		if json.Unmarshal(line, &entry) != nil {
			continue // a client's
		}
		at := entry.TS
		if at.IsZero() {
			at = entry.Time
		}
		for i, s := range steps {
			if strings.HasPrefix(entry.Msg, s.message) && (s.reason == "" || s.reason == entry.Reason) && at.After(moments[i]) {
				moments[i] = at
			}
		}
	}
}

// breakdown tells how long each step of a change took after the one before, as the median of all of them.
func breakdown(steps []step, all []accident) string {
	out := "| step | p50 | max |\n|---|---|---|\n"
	for i := 1; i < len(steps); i++ {
		var took []time.Duration
		for _, a := range all {
			took = append(took, a.steps[i].Sub(a.steps[i-1]))
		}
		out += fmt.Sprintf("| %s | %.2f s | %.2f s |\n", steps[i].name, ledger.Percentile(took, 50).Seconds(), ledger.Percentile(took, 100).Seconds())
	}
	return out
}
