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

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// step is a phase whose end is marked by a log message of the operator or an instance.
type step struct{ name, message, reason string }

// switchoverSteps are the steps of a switchover.
var switchoverSteps = []step{
	{"the request is stored", "Stored decision", "SwitchingOver"},
	{"the old primary is closed, and the new one stored", "Stored decision", "PromotingPrimary"},
	{"the last replica has logged in to it", "Replica receiver thread for channel", ""},
	{"the decision to open it is stored", "Stored decision", "Opening"},
	{"it is open", "Opened for writes", ""},
}

// shrinkSteps are the steps by which a primary continues without a replica whose mysqld has exited.
var shrinkSteps = []step{
	{"mysqld has exited", "mysqld exited", ""},
	{"the smaller in-sync set is stored", "Stored decision", "ReplicaLost"},
	{"the replica is locked out, the other has the barrier, and commits wait for fewer replicas", "Lowered the acknowledgement count", ""},
}

// rewindSteps are the steps of a rewind.
var rewindSteps = []step{
	{"mysqld has exited", "mysqld exited", ""},
	{"transactions are truncated", "Truncated unacknowledged transactions", ""},
	{"mysqld is started again", "Starting mysqld", ""},
}

// allPods returns the pods of the operator and of a cluster.
func allPods(ctx context.Context, k keelson) ([]corev1.Pod, error) {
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

// stepTimes returns the last time at which each step ended, from the logs of the pods since the given time.
func stepTimes(ctx context.Context, steps []step, since time.Time, pods ...corev1.Pod) ([]time.Time, error) {
	out := make([]time.Time, len(steps))
	for _, p := range pods {
		log, err := env.Core.CoreV1().Pods(p.Namespace).GetLogs(p.Name, &corev1.PodLogOptions{SinceTime: &metav1.Time{Time: since}}).DoRaw(ctx)
		if err != nil {
			return nil, fmt.Errorf("log of %s: %w", p.Name, err)
		}
		recordSteps(steps, out, log)
	}
	for i, at := range out {
		if at.IsZero() {
			return nil, fmt.Errorf("no log says that %s", steps[i].name)
		}
	}
	return out, nil
}

func recordSteps(steps []step, stepTimes []time.Time, log []byte) {
	for line := range bytes.Lines(log) {
		var entry struct {
			TS, Time    time.Time // the operator logs ts, and instances log time
			Msg, Reason string
		}
		if json.Unmarshal(line, &entry) != nil {
			continue // not JSON, such as a client's output
		}
		at := entry.TS
		if at.IsZero() {
			at = entry.Time
		}
		for i, s := range steps {
			if strings.HasPrefix(entry.Msg, s.message) && (s.reason == "" || s.reason == entry.Reason) && at.After(stepTimes[i]) {
				stepTimes[i] = at
			}
		}
	}
}

// breakdown returns a table with the median and maximum duration of each step.
func breakdown(steps []step, all []outcome) string {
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
