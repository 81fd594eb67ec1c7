// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/largestore"
)

type fakeReceiver struct{ has gtid.Set }

func (r fakeReceiver) Has() gtid.Set { return r.has }

func (fakeReceiver) SendFile(context.Context, io.Reader, gtid.Set) error { return nil }

// forcing returns the agent of a recreated site whose promotion has just begun. It needs the clock of synctest.
func forcing(t *testing.T) (*Agent, *largestore.Site) {
	t.Helper()
	east := largestore.NewSite(t, repository.Keys{}, time.Now())
	east.Archive(time.Hour, time.Minute)
	a := &Agent{archive: east.Repo, Task: task.Task{Site: &task.Site{}}}
	a.request.State.Role, a.sample.known = mysqlv1.SiteForcing, true
	a.progress.idle, a.progress.began = true, time.Now()
	time.Sleep(time.Second)
	return a, east
}

func isDrained(a *Agent) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.noteActivity(time.Now())
	return a.progress.drained(time.Now(), true)
}

func TestForcedPromotionWaitsForASlowArchive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, east := forcing(t)
		east.Before = func(operation, key string) error {
			if time.Sleep(archiveGrace / 6); isDrained(a) {
				t.Errorf("the site opens during %s %s", operation, key)
			}
			return nil
		}
		a.searchArchive(t.Context())
		tail := &repository.Tail{Timeline: a.search.Timeline}
		a.readArchive(t.Context(), fakeReceiver{largestore.Set(1, 59)}, tail)
		a.readArchive(t.Context(), fakeReceiver{east.Executed()}, tail)
		east.Before = nil
		time.Sleep(drainGrace)
		a.readArchive(t.Context(), fakeReceiver{east.Executed()}, &repository.Tail{Timeline: tail.Timeline})
		if !isDrained(a) || a.whyUnread(time.Now()) != "" {
			t.Errorf("at the end of the archive, the progress is %+v", a.progress)
		}
	})
}

func TestForcedPromotionReportsAnArchiveThatKeepsFailing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, east := forcing(t)
		east.Before = func(string, string) error {
			if a.locating.steps.Load() > 0 || a.searching.steps.Load() > 0 {
				return errors.New("denied")
			}
			return nil
		}
		for range archiveGrace/failureInterval + 1 {
			a.searchArchive(t.Context())
			isDrained(a)
			time.Sleep(a.readArchive(t.Context(), fakeReceiver{}, &repository.Tail{Timeline: east.Timeline.ID}))
			isDrained(a)
		}
		if cause := a.whyUnread(time.Now()); !isDrained(a) || !strings.Contains(cause, "denied") {
			t.Errorf("drained is %t with the cause %q", isDrained(a), cause)
		}
	})
}

func TestForcedPromotionOfARecreatedDelayedSiteWaitsForAHungArchive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, east := forcing(t)
		a.request.Delay, a.search.Timeline, a.route.timeline = time.Hour, east.Timeline.ID, east.Timeline.ID
		time.Sleep(archiveGrace)
		if got := a.refusal(a.state()); !strings.Contains(got, "has not responded") {
			t.Errorf("the refusal is %q", got)
		}
	})
}

type damagedReceiver struct{ fakeReceiver }

func (damagedReceiver) SendFile(_ context.Context, file io.Reader, _ gtid.Set) error {
	_, err := io.Copy(io.Discard, file)
	return errors.Join(err, errors.New("wrong checksum"))
}

func TestForcedPromotionReportsASegmentThatFailsInItsMiddle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, east := forcing(t)
		a.search.Timeline, a.route.timeline = east.Timeline.ID, east.Timeline.ID
		for range 2 * archiveGrace / failureInterval {
			time.Sleep(a.readArchive(t.Context(), damagedReceiver{fakeReceiver{largestore.Set(1, 59)}}, &repository.Tail{Timeline: east.Timeline.ID}))
			isDrained(a)
		}
		if cause := a.whyUnread(time.Now()); !isDrained(a) || !strings.Contains(cause, "wrong checksum") {
			t.Errorf("drained is %t with the cause %q", isDrained(a), cause)
		}
	})
}
