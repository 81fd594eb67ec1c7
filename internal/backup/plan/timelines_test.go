// SPDX-License-Identifier: Apache-2.0

package plan_test

import (
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

func TestRestoreNamesTheTimelineOfADeletedCluster(t *testing.T) {
	s := newStore()
	deleted := s.cluster("deleted", "", gtid.Set{})
	backup := deleted.backup(plan.Physical, time.Hour)
	commit := deleted.write(2)[0]
	recreated := s.cluster("recreated", "", gtid.Set{})
	recreated.backup(plan.Physical, time.Hour)
	recreated.write(1)
	for _, request := range []plan.Request{{Time: commit.Committed}, {GTID: commit.GTID}, {SnapshotID: backup.ID}} {
		request.Current = "recreated"
		if _, err := s.restore(request); err == nil || !strings.Contains(err.Error(), "timeline: deleted, in spec.bootstrap.recovery") {
			t.Errorf("%+v: got %v; want the earlier timeline and how to select it", request, err)
		}
		request.Current, request.Timeline = "", "deleted"
		if _, err := s.restore(request); err != nil {
			t.Errorf("%+v: %v", request, err)
		}
	}
	if _, err := s.restore(plan.Request{Current: "recreated", Time: start}); err == nil || strings.Contains(err.Error(), "deleted") {
		t.Errorf("a time before every timeline: got %v", err)
	}
}
