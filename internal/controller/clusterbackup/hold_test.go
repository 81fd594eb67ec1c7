// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

type holdRecorder struct {
	mu       sync.Mutex
	requests []string
	err      error
}

func (h *holdRecorder) HoldBinlogs(_ context.Context, key instances.Key, request *wire.HoldRequest) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.requests = append(h.requests, fmt.Sprintf("%s %t:%s", key.Instance, request.GetEnabled(), request.GetArchived()))
	return h.err
}

func TestBinlogHoldIsRepeatedUntilItsReleaseIsDelivered(t *testing.T) {
	holder := &holdRecorder{}
	r := &Reconciler{Instances: holder}
	cluster := &mysqlv1.MySQLCluster{
		Name: "db", UID: "uid",
		Spec:   mysqlv1.MySQLClusterSpec{Replicas: new(int32(2)), Backup: &mysqlv1.BackupSpec{}},
		Status: mysqlv1.MySQLClusterStatus{HA: &mysqlv1.HAStatus{Bootstrapped: true, ClusterUID: "timeline"}},
	}
	var archive *task.ArchiveStatus
	step := func(what string, second int64, want string) *state {
		t.Helper()
		s := newState(cluster, time.Unix(second, 0))
		s.archiver.Status.Archive, holder.requests = archive, nil
		r.holdBinlogs(t.Context(), s)
		slices.Sort(holder.requests)
		if want == "" && holder.requests != nil || want != "" && !slices.Equal(holder.requests, []string{"db-0 " + want, "db-1 " + want}) {
			t.Errorf("%s: sent %q, want %q to each instance", what, holder.requests, want)
		}
		return s
	}
	step("nothing has been stored", 0, "false:")
	archive = &task.ArchiveStatus{Timeline: "timeline", GTIDSet: "set"}
	step("archiving has begun", 1, "true:set")
	step("within the interval", 60, "")
	step("after the interval", 61, "true:set")
	archive, cluster.Status.Backup = nil, &mysqlv1.ClusterBackupStatus{LastSuccessfulTime: new(metav1.Unix(90, 0))}
	step("the archiver is down", 121, "true:")

	cluster.Spec.Backup, holder.err = nil, instances.ErrUnknown
	if s := step("backups are disabled", 122, "false:"); s.wait != holdInterval {
		t.Errorf("an undelivered release is retried after %s, want %s", s.wait, holdInterval)
	}
	holder.err = nil
	step("the instances are back", 182, "false:")
	if s := step("the release was delivered", 300, ""); s.wait != 0 {
		t.Errorf("a cluster without backups is reconciled again after %s", s.wait)
	}
}
