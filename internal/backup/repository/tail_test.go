// SPDX-License-Identifier: Apache-2.0

package repository_test

import (
	"errors"
	"io"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/testing/largestore"
)

func TestTailFollowsRunsAndCompactionAndReportsAGap(t *testing.T) {
	site := largestore.NewSite(t, repository.Keys{}, began)
	tail, applied := &repository.Tail{Repository: site.Repo, Timeline: "uid"}, int64(2)
	consume := func(file io.Reader) error {
		content, err := io.ReadAll(file)
		for field := range strings.FieldsSeq(strings.TrimPrefix(string(content), binlog.Magic)) {
			n, _ := strconv.ParseInt(field, 10, 64)
			if n > applied+1 {
				t.Errorf("transaction %d follows %d", n, applied)
			}
			applied = max(applied, n)
		}
		return err
	}
	follow := func() (err error) {
		for found := true; found && err == nil; {
			found, err = tail.Read(t.Context(), largestore.Set(1, applied), consume)
		}
		return err
	}
	for range 3 {
		site.Archive(3*time.Hour, 10*time.Minute)
		must(t, site.Compact())
		site.BeginRun()
		site.Archive(20*time.Minute, 10*time.Minute)
		if must(t, follow()); applied != site.Executed().Count() {
			t.Fatalf("%d transactions were read, want %d", applied, site.Executed().Count())
		}
	}
	if cost := site.Measure(func() { must(t, follow()) }); cost.Requests > 2 {
		t.Errorf("with nothing to read, the tail makes %d requests", cost.Requests)
	}
	site.Archive(3*time.Minute, time.Minute)
	keys := segmentKeys(t, site)
	must(t, site.Delete(t.Context(), keys[len(keys)-2]))
	if err := follow(); !errors.Is(err, repository.ErrGap) {
		t.Errorf("got %v, want a gap", err)
	}
}
