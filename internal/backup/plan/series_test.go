// SPDX-License-Identifier: Apache-2.0

package plan_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

const v80, v84, v97 = "8.0.40", "8.4.2", "9.7.4"

// switchTo starts an epoch on a primary of a version.
func (c *cluster) switchTo(v string) *cluster {
	c.version = v
	c.failover(0)
	return c
}

func clusterOn84() *cluster { return newStore().cluster("a", "", gtid.Set{}).switchTo(v84) }

func (c *cluster) point() plan.Request { return plan.Request{GTID: c.write(2)[0].GTID} }

// expectOn checks the full backup that a server starts from, or the version that its refusal names.
func (c *cluster) expectOn(t *testing.T, server string, request plan.Request, want string) {
	t.Helper()
	request.Server, _ = version.ParseMySQL(server)
	restore, err := plan.ForRestore(c, c.timelines, request)
	var got string
	if other, is := errors.AsType[plan.VersionError](err); is {
		got = other.Needs.String()
	} else if err == nil {
		got = restore.Backups[0].ID
	}
	if got != want {
		t.Errorf("on %s: %q, %v; want %s", server, got, err, want)
	}
}

func (c *cluster) expectVersion(t *testing.T, request plan.Request, want string) {
	t.Helper()
	if got, err := plan.VersionFor(c, c.timelines, request); err != nil || got.String() != want {
		t.Errorf("VersionFor() = %s, %v; want %s", got, err, want)
	}
}

func TestSeriesAcrossAnUpgrade(t *testing.T) {
	c := clusterOn84()
	old := c.backup(plan.Physical, week)
	before := c.point()
	unbacked := c.switchTo(v97).point()
	upgraded := c.backup(plan.Physical, week)
	after := c.point()

	c.expectVersion(t, before, v84)
	c.expectOn(t, v84, before, old.ID)
	c.expectOn(t, v97, before, v84)
	c.expectOn(t, v80, before, v84)
	c.expectVersion(t, unbacked, v97)
	c.expectOn(t, v97, unbacked, old.ID)
	c.expectOn(t, v84, unbacked, old.ID)
	c.expectOn(t, v97, after, upgraded.ID)
	c.expectOn(t, v84, after, v97)
	c.expectOn(t, v97, plan.Request{SnapshotID: old.ID}, v84)
	unbacked.OwnSeries = true
	c.expectOn(t, v84, unbacked, v97)
}

func TestSeriesOfABackupThatCannotBeUpgraded(t *testing.T) {
	for _, method := range []plan.Method{plan.Logical, plan.Snapshot} {
		c := clusterOn84()
		old := c.backup(method, week)
		unbacked := c.switchTo(v97).point()
		unbacked.OwnSeries = true
		c.expectVersion(t, unbacked, v84)
		c.expectOn(t, v97, unbacked, v84)
		c.expectOn(t, v84, unbacked, old.ID)
	}
}

func TestSeriesOfAnIdleCluster(t *testing.T) {
	c := clusterOn84()
	old := c.backup(plan.Physical, week)
	c.write(1)
	earlier := c.tick()
	later := c.switchTo(v97).tick()
	c.expectOn(t, v97, plan.Request{}, old.ID)
	first := plan.Request{BeforeGTID: c.write(1)[0].GTID}

	c.expectVersion(t, plan.Request{Time: earlier}, v84)
	c.expectVersion(t, plan.Request{Time: later}, v97)
	c.expectOn(t, v97, first, old.ID)
	first.OwnSeries = true
	c.expectOn(t, v97, first, v84)
}

func TestSeriesOfAnArchiveWithoutVersions(t *testing.T) {
	c := clusterOn84()
	old := c.backup(plan.Physical, week)
	unbacked := c.switchTo(v97).point()
	for i := range c.history.Runs {
		c.history.Runs[i].MySQLVersion = ""
	}
	c.expectOn(t, v97, unbacked, v84)
	c.expectOn(t, v84, unbacked, old.ID)
}

func TestSeriesAcrossAReturnAndASecondUpgrade(t *testing.T) {
	c := clusterOn84()
	old := c.backup(plan.Physical, week)
	upgraded := c.switchTo(v97).backup(plan.Physical, week)
	during := c.point()
	returned := c.switchTo(v84).point()
	again := c.backup(plan.Physical, week)
	between := c.point()
	second := c.switchTo(v97).point()

	c.expectVersion(t, during, v97)
	c.expectOn(t, v97, during, upgraded.ID)
	c.expectOn(t, v84, during, old.ID)
	c.expectVersion(t, returned, v84)
	c.expectOn(t, v84, returned, old.ID)
	c.expectOn(t, v97, between, v84)
	c.expectOn(t, v97, second, again.ID)

	c.history.Backups = c.history.Backups[1:]
	c.expectVersion(t, returned, v97)
	c.expectOn(t, v84, returned, v97)
	c.expectOn(t, v97, returned, upgraded.ID)
}

func TestRetentionKeepsABackupOfTheSeriesOfAReturn(t *testing.T) {
	c := clusterOn84()
	old := c.backup(plan.Physical, time.Hour)
	c.switchTo(v97).write(1)
	upgraded := c.backup(plan.Physical, time.Hour)
	c.write(1)
	returned := c.switchTo(v84).point()
	again := c.backup(plan.Physical, time.Hour)
	c.write(1)

	c.prune(t, plan.Retention{Window: c.now.Sub(upgraded.Time)})
	c.expectOn(t, v84, returned, old.ID)
	if c.prune(t, plan.Retention{Window: c.now.Sub(again.Time)}); len(c.history.Backups) != 1 {
		t.Errorf("after the return has left the window, %d backups remain", len(c.history.Backups))
	}
}

func TestRetentionKeepsABackupFromBeforeAnUpgradeForTheWayBack(t *testing.T) {
	c := clusterOn84()
	c.backup(plan.Physical, time.Hour)
	upgraded := c.switchTo(v97).backup(plan.Physical, time.Hour)
	c.write(1)
	if c.prune(t, plan.Retention{Window: c.now.Sub(upgraded.Time), WayBack: "8.4"}); c.history.Backups[0].MySQLVersion != v84 {
		t.Error("the backup for a return was deleted")
	}
	if c.prune(t, plan.Retention{Window: c.now.Sub(upgraded.Time)}); len(c.history.Backups) != 1 || c.history.Backups[0].ID != upgraded.ID {
		t.Errorf("without a way back, %+v remain", c.history.Backups)
	}
}

func TestOtherSeriesAdviceNamesTheWriter(t *testing.T) {
	earlier, later := version.MySQL{Major: 8, Minor: 4, Patch: 2}, version.MySQL{Major: 9, Minor: 7, Patch: 4}
	restore := plan.Restore{Version: later, Backups: []plan.Manifest{{MySQLVersion: v84}}}
	for server, want := range map[version.MySQL]string{earlier: v97, later: v84} {
		if got := restore.OtherSeriesAdvice(server); !strings.Contains(got, "with version "+want) {
			t.Errorf("on %s: %q", server, got)
		}
	}
	if restore.Version = earlier; restore.OtherSeriesAdvice(earlier) != "" {
		t.Error("there is advice within one series")
	}
}
