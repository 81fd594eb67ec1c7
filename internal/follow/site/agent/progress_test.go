// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestForcedPromotionWaitsOnlyForWhatItCanGet(t *testing.T) {
	began := time.Unix(1e9, 0)
	const never = time.Hour
	for name, c := range map[string]struct {
		progress
		archive bool
		wait    time.Duration
	}{
		"no link":               {progress{idle: true}, false, drainGrace},
		"a backlog":             {progress{}, false, never},
		"a working stream":      {progress{idle: true, transport: site.ByStream}, false, never},
		"the target":            {progress{idle: true, stopped: true}, true, drainGrace},
		"the archive's end":     {progress{idle: true, ended: began.Add(time.Second)}, true, drainGrace},
		"an archive that hangs": {progress{idle: true, transport: site.ByArchive, ended: began.Add(-time.Second)}, true, archiveGrace},
	} {
		c.began = began
		early, late := c.drained(began.Add(c.wait-time.Second), c.archive), c.drained(began.Add(c.wait+time.Second), c.archive)
		if early || late != (c.wait != never) {
			t.Errorf("%s: drained is %t before and %t after %s", name, early, late, c.wait)
		}
	}
}

func TestForcedPromotionReadsTheArchiveOfARecreatedSource(t *testing.T) {
	a := &Agent{archive: &repository.Repository{}, Task: task.Task{Site: &task.Site{}}}
	a.request.State = site.State{Role: mysqlv1.SiteForcing, SourceTimeline: "old"}
	a.contact.take(&site.State{Role: mysqlv1.SiteStandby, Timeline: "new", Executed: &gtid.Set{}})
	if got := a.wantedRoute(); got != (route{timeline: "old"}) {
		t.Errorf("the route is %+v, want the old timeline", got)
	}
}
