// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// This file finds the timeline for a forced promotion if neither the status nor the other site's state names it.

// maxUnarchived is how many transactions beyond a timeline are examined. More are not taken for no-ops.
const maxUnarchived = 1000

// search is the result of the last attempt.
type search struct {
	site.Archived
	failure      string
	began, ended time.Time
}

// searchDue forgets the result once no promotion is requested. The caller holds the lock.
func (a *Agent) searchDue() bool {
	r := a.request
	if r.State.Role != mysqlv1.SiteForcing && (r.State.Role != mysqlv1.SiteStandby || r.StopBefore.IsEmpty()) {
		a.search = search{}
		return false
	}
	from := a.source(a.state())
	lacking := from.Timeline() == "" || !from.Follows() && !a.search.Set.Contains(r.StopBefore)
	return lacking && a.sample.known && time.Since(a.search.ended) > failureInterval
}

func (a *Agent) searchArchive(ctx context.Context) {
	var due bool
	var data gtid.Set
	a.locked(func() {
		if due = a.searchDue(); due {
			data = a.sample.executed.Subtract(a.noOps())
		}
	})
	if !due {
		return
	}
	fail := func(err error) {
		if err != nil {
			cause := cmp.Or(objectstore.Cause(err), err.Error())
			a.locked(func() { a.search.failure, a.search.ended = "search the archive: "+cause, time.Now() })
		}
	}
	began := time.Now()
	// Each request ends if it stalls. With a deadline for all of them, a large archive could never be searched.
	found, err := a.findTimeline(objectstore.WatchRetries(ctx, fail), data)
	fail(err)
	a.locked(func() {
		a.noteActivity(time.Now())
		if a.search.began = began; err == nil {
			a.search = search{Archived: found, began: began, ended: time.Now()}
		}
	})
}

// findTimeline examines what a timeline lacks, because a recreated site no longer knows its no-ops.
func (a *Agent) findTimeline(ctx context.Context, data gtid.Set) (site.Archived, error) {
	timelines, err := listArchive(a.searching.watch(ctx, a.archive))
	if err != nil {
		return site.Archived{}, err
	}
	for _, one := range timelines {
		if extra := data.Subtract(one.Set); !extra.IsEmpty() && extra.Count() <= maxUnarchived {
			noOps, err := a.readNoOps(ctx, extra)
			if err != nil {
				return site.Archived{}, err
			}
			data = data.Subtract(noOps)
		}
	}
	return site.ChooseTimeline(data, timelines), nil
}

// listArchive omits a timeline that a restore has replaced, because the user has discarded its end.
func listArchive(ctx context.Context, archive *repository.Repository) (list []site.Archived, _ error) {
	timelines, err := archive.Timelines(ctx)
	if err != nil {
		return nil, err
	}
	for _, timeline := range timelines {
		if slices.ContainsFunc(timelines, func(other plan.Timeline) bool { return other.Replaces == timeline.ID }) {
			continue
		}
		runs, err := archive.Runs(ctx, timeline.ID)
		if err != nil {
			return nil, err
		}
		set, _ := plan.History{Runs: runs}.Archived()
		list = append(list, site.Archived{Timeline: timeline.ID, Set: set})
	}
	return list, nil
}

// refusal is called with the lock held.
func (a *Agent) refusal(self site.State) string {
	if a.route.timeline != "" {
		return a.source(self).Refusal(cmp.Or(a.progress.failure, a.whyUnread(self.Time)))
	}
	return a.source(self).Refusal(a.search.failure)
}

// whyUnread returns why a forced promotion has stopped waiting for the archive, or "". The caller holds the lock.
func (a *Agent) whyUnread(now time.Time) string {
	switch {
	case a.archive == nil || a.request.State.Role != mysqlv1.SiteForcing || !a.progress.timedOut(now):
		return ""
	case a.route.timeline == "":
		return cmp.Or(a.search.failure, "no archived binlogs have been found that continue this site's data")
	}
	return cmp.Or(strings.TrimSuffix(a.progress.failure, remedyRebuild), "the archive has not responded for a minute")
}
