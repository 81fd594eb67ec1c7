// SPDX-License-Identifier: Apache-2.0

package audittrail

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	toolsevents "k8s.io/client-go/tools/events"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// Events passes events on, and records those that report an automatic action which leaves no trace in the status.
type Events struct {
	Next     toolsevents.EventRecorder
	Recorder *audit.Recorder
}

// Eventf implements the EventRecorder of client-go.
//
//nolint:revive // the interface has that many arguments
func (e Events) Eventf(regarding, related runtime.Object, eventType, reason, action, note string, args ...any) {
	e.Next.Eventf(regarding, related, eventType, reason, action, note, args...)
	cluster, ok := regarding.(*mysqlv1.MySQLCluster)
	if !ok {
		return
	}
	switch reason := mysqlv1.Reason(reason); {
	case slices.Contains([]mysqlv1.Reason{events.ReasonPodReplaced, events.ReasonDriftReverted}, reason):
		// These notes may quote mysqld or the value of a variable, so only the part before the details is recorded.
		e.Recorder.Action(cluster, audit.Action{Name: string(reason), Reason: withoutDetails(fmt.Sprintf(note, args...))})
	case slices.Contains([]mysqlv1.Reason{
		events.ReasonVolumeGrows, events.ReasonVolumeReplaced, events.ReasonDataDiscarded, events.ReasonSecretRegenerated,
		events.ReasonCertificatesRenewed, events.ReasonServiceTypeReverted,
	}, reason):
		e.Recorder.Action(cluster, audit.Action{Name: string(reason), Reason: fmt.Sprintf(note, args...)})
	}
}

func withoutDetails(note string) string {
	if at := strings.IndexAny(note, ":;"); at >= 0 {
		return note[:at]
	}
	return note
}
