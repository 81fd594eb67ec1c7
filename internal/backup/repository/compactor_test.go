// SPDX-License-Identifier: Apache-2.0

package repository_test

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/testing/largestore"
)

var began = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newKeys(t *testing.T) repository.Keys {
	t.Helper()
	identity, err := age.GenerateX25519Identity()
	must(t, err)
	file := filepath.Join(t.TempDir(), "identity")
	must(t, os.WriteFile(file, []byte("\uFEFF"+identity.String()+"\r\n"), 0o600))
	keys, err := repository.LoadKeys(file)
	must(t, err)
	return keys
}

func copyOf(site *largestore.Site, keys repository.Keys) *largestore.Site {
	copied := *site
	copied.Store = site.Clone()
	copied.Repo = repository.New(copied.Store, "shop", "orders", keys)
	return &copied
}

func segmentKeys(t *testing.T, site *largestore.Site) (keys []string) {
	t.Helper()
	objects, err := site.List(t.Context(), "shop/orders/uid/binlogs")
	must(t, err)
	for _, object := range objects {
		keys = append(keys, object.Key)
	}
	return keys
}

// expectComplete reads the archive as a restore does, and checks that it has every transaction in order.
func expectComplete(t *testing.T, site *largestore.Site, when string) {
	t.Helper()
	h, err := site.Repo.History(t.Context(), site.Timeline)
	must(t, err)
	if archived, _ := h.Archived(); !archived.Equal(site.Executed()) {
		t.Fatalf("%s, the archive ends with %s, want %s", when, archived, site.Executed())
	}
	var applied int64
	for _, run := range h.Runs {
		must(t, site.Repo.ReadSegments(t.Context(), plan.Binlogs{Timeline: "uid", Segments: run.Segments}, func(file io.Reader) error {
			content, err := io.ReadAll(file)
			for field := range strings.FieldsSeq(strings.TrimPrefix(string(content), binlog.Magic)) {
				if n, _ := strconv.ParseInt(field, 10, 64); n < 1 || n > applied+1 {
					return fmt.Errorf("%s, transaction %q follows %d", when, field, applied)
				} else if n > applied {
					applied = n
				}
			}
			return err
		}))
	}
	if applied != site.Executed().Count() {
		t.Fatalf("%s, %d transactions were read, want %d", when, applied, site.Executed().Count())
	}
}

func TestCompactionLeavesFewObjectsForADay(t *testing.T) {
	site := largestore.NewSite(t, repository.Keys{}, began)
	compactor := &repository.Compactor{Repo: site.Repo, Timeline: "uid", WorkDir: t.TempDir()}
	for hour := range 24 {
		if hour%8 == 7 {
			site.BeginRun()
		}
		for range 3 {
			site.Archive(20*time.Minute, largestore.Interval())
			must(t, compactor.Compact(t.Context(), site.Now))
		}
	}
	must(t, compactor.Compact(t.Context(), site.Now.Add(2*time.Hour)))
	objects, err := site.List(t.Context(), "shop/orders")
	must(t, err)
	t.Logf("%d segments are %d objects with their records", site.Executed().Count(), len(objects))
	if len(objects) > 100 {
		t.Errorf("a day has %d objects, want at most 100", len(objects))
	}
	expectComplete(t, site, "after a day")
	if cost := site.Measure(func() { must(t, compactor.Compact(t.Context(), site.Now)) }); cost.Requests > 2 {
		t.Errorf("with nothing to do, the compactor makes %d requests", cost.Requests)
	}
}

func TestCompactorLosesNothingWhenKilledAtEachStep(t *testing.T) {
	keys := newKeys(t)
	original := largestore.NewSite(t, keys, began)
	original.Archive(80*time.Minute, 10*time.Minute)
	original.BeginRun()
	original.Archive(2*time.Hour, 10*time.Minute)
	errKilled := errors.New("killed")
	for step, killed := int64(0), true; killed; step++ {
		site := copyOf(original, keys)
		var requests atomic.Int64
		site.Before = func(string, string) error {
			if requests.Add(1) > step {
				return errKilled
			}
			return nil
		}
		killed, site.Before = errors.Is(site.Compact(), errKilled), nil
		expectComplete(t, site, fmt.Sprint("after a kill at request ", step))
		must(t, site.Compact())
		expectComplete(t, site, fmt.Sprint("after a restart at request ", step))
		// Four merged segments, and three of the open hour.
		if got := segmentKeys(t, site); len(got) != 7 {
			t.Fatalf("after a restart at request %d, the segments are %q", step, got)
		}
	}
}

// The segments fill two pages of a listing, and all of them are merged before one request of the reader.
func TestReaderMissesNothingBesideCompaction(t *testing.T) {
	original := largestore.NewSite(t, repository.Keys{}, began)
	original.Archive(1100*time.Second, time.Second)
	original.Now = original.Now.Add(2 * time.Hour)
	for _, step := range []int64{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 500, 1100} {
		site := copyOf(original, repository.Keys{})
		var requests atomic.Int64
		site.Before = func(string, string) error {
			if requests.Add(1) == step {
				return site.Compact()
			}
			return nil
		}
		expectComplete(t, site, fmt.Sprint("with compaction before request ", step))
		if got := len(segmentKeys(t, site)); got != 1 {
			t.Errorf("compaction before request %d left %d segments", step, got)
		}
	}
}

func TestTwoCompactorsKeepACopy(t *testing.T) {
	keys := newKeys(t)
	site := largestore.NewSite(t, keys, began)
	site.Archive(90*time.Minute, 10*time.Minute)
	site.Before = func(operation, _ string) error {
		if operation != "put" {
			return nil
		}
		site.Before = nil
		return site.Compact()
	}
	must(t, site.Compact())
	must(t, site.Compact())
	expectComplete(t, site, "after both")
}

func damage(t *testing.T, site *largestore.Site, key string) {
	t.Helper()
	must(t, site.Put(t.Context(), key, strings.NewReader("damaged"), int64(len("damaged"))))
}

func TestCompactorMergesAroundACorruptSegment(t *testing.T) {
	site := largestore.NewSite(t, repository.Keys{}, began)
	site.Archive(70*time.Minute, 10*time.Minute)
	corrupt := segmentKeys(t, site)[2]
	damage(t, site, corrupt)
	if err := site.Compact(); !errors.Is(err, plan.ErrDamaged) || !strings.Contains(err.Error(), corrupt) {
		t.Errorf("Compact() = %v, want the name of the corrupt segment", err)
	}
	if got := segmentKeys(t, site); len(got) != 5 || got[1] != corrupt {
		t.Errorf("the segments are %q, want the corrupt one between two merged ones, and the open hour", got)
	}
}

func TestCompactorKeepsSegmentsWhoseMergedCopyIsCorrupt(t *testing.T) {
	site := largestore.NewSite(t, repository.Keys{}, began)
	site.Archive(70*time.Minute, 10*time.Minute)
	before := segmentKeys(t, site)
	site.Before = func(operation, key string) error {
		if operation == "get" && strings.Contains(key, "/binlogs/") && !slices.Contains(before, key) {
			site.Before = nil
			damage(t, site, key)
		}
		return nil
	}
	if err := site.Compact(); !errors.Is(err, plan.ErrDamaged) {
		t.Errorf("Compact() = %v, want ErrDamaged", err)
	}
	if got := segmentKeys(t, site); !slices.Equal(got, before) {
		t.Errorf("the segments are %q, want %q", got, before)
	}
}

func TestCompactionKeepsTheEncryptionOfARun(t *testing.T) {
	plain := largestore.NewSite(t, repository.Keys{}, began)
	plain.Archive(70*time.Minute, 10*time.Minute)
	site := copyOf(plain, newKeys(t))
	must(t, site.Compact())
	expectComplete(t, copyOf(site, repository.Keys{}), "without the key that was added later")

	encrypted := largestore.NewSite(t, newKeys(t), began)
	encrypted.Archive(70*time.Minute, 10*time.Minute)
	site = copyOf(encrypted, newKeys(t))
	if err := site.Compact(); !errors.Is(err, repository.ErrKey) || !slices.Equal(segmentKeys(t, site), segmentKeys(t, encrypted)) {
		t.Errorf("with another key, Compact() = %v and left %q", err, segmentKeys(t, site))
	}
}
