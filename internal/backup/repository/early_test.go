// SPDX-License-Identifier: Apache-2.0

package repository_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"iter"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/testing/largestore"
)

// guessZeros guesses that parts hold only zeros.
func guessZeros(positions ...repository.Position) func(context.Context) iter.Seq[repository.Guess] {
	var guesses []repository.Guess
	for _, at := range positions {
		guesses = append(guesses, repository.Guess{Position: at, Read: func(into []byte) bool { clear(into); return true }})
	}
	return func(context.Context) iter.Seq[repository.Guess] { return slices.Values(guesses) }
}

func storedNames(t *testing.T, site *largestore.Site) (names []string) {
	t.Helper()
	objects, err := site.List(t.Context(), "shop/orders/uid/data")
	must(t, err)
	for _, object := range objects {
		if name, _, isPart := strings.Cut(path.Base(object.Key), ".zst"); isPart {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func TestEarlyPartsAreKeptOnlyIfTheyEqualTheFinalStream(t *testing.T) {
	const size = repository.PartSize
	// One bit of the second part differs, the second section is gone, and the third ends within its first part.
	sections := [][]byte{make([]byte, 3*size+5), nil, make([]byte, size-1)}
	sections[0][2*size-1] = 1
	guesses := guessZeros(repository.Position{}, repository.Position{Part: 1}, repository.Position{Part: 2},
		repository.Position{Section: 1}, repository.Position{Section: 2})
	final := []string{"s00000000-00000001", "s00000000-00000003", "s00000002-00000000"}
	kept := slices.Concat(final, []string{"00000000", "s00000000-00000000-early", "s00000000-00000002-early"})
	denied := errors.New("denied")
	for name, c := range map[string]struct {
		operation, key string
		failure        error
		want           []string
	}{
		"no failure": {want: kept},
		"no deletions": {
			operation: "delete", key: "-early", failure: denied,
			want: slices.Concat(kept, []string{"s00000000-00000001-early", "s00000001-00000000-early", "s00000002-00000000-early"}),
		},
		"a full store": {
			operation: "put", key: "s00000002-00000000-early", failure: objectstore.ErrFull,
			want: slices.Concat(final, []string{"00000000", "s00000000-00000000", "s00000000-00000002"}),
		},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, site := t.Context(), largestore.NewSite(t, newKeys(t), began)
			repo := site.Repo.WhenFull(func(context.Context, int64, int64) bool {
				t.Error("room was made for a guess")
				return false
			})
			upload, err := repository.BeginUpload(ctx, []*repository.Repository{repo}, "uid", "early", began)
			must(t, err)
			upload.SetPageSize(4)
			var written sync.Map
			site.Before = func(operation, key string) error {
				if _, again := written.LoadOrStore(operation+key, true); again && operation == "put" {
					t.Errorf("%s was overwritten", key)
				}
				if operation == c.operation && strings.Contains(key, c.key) {
					return c.failure
				}
				return nil
			}
			early := upload.Early()
			if err := early.Store(ctx, guesses); (err != nil) != (c.operation == "put") {
				t.Errorf("Store() = %v", err)
			}
			var readers []*io.SectionReader
			for _, section := range sections {
				readers = append(readers, io.NewSectionReader(bytes.NewReader(section), 0, int64(len(section))))
			}
			var manifest plan.Manifest
			manifest.Parts, manifest.DataSize, err = early.Finish(ctx, strings.NewReader("head"), readers, io.Discard)
			must(t, err)
			manifest, err = upload.Commit(ctx, manifest)
			must(t, err)
			if err := upload.Close(ctx); (err != nil) != (c.operation == "delete") {
				t.Errorf("Close() = %v", err)
			}

			var read bytes.Buffer
			must(t, errors.Join(site.Repo.Check(ctx, manifest), site.Repo.Read(ctx, manifest, &read)))
			if want := slices.Concat([]byte("head"), sections[0], sections[2]); !bytes.Equal(read.Bytes(), want) || manifest.DataSize != int64(len(want)) {
				t.Errorf("the stream differs: it has %d bytes, the manifest says %d, want %d", read.Len(), manifest.DataSize, len(want))
			}
			if got, want := storedNames(t, site), slices.Sorted(slices.Values(c.want)); !slices.Equal(got, want) {
				t.Errorf("the store has %q, want %q", got, want)
			}
			site.Before = nil
			must(t, site.Repo.DeleteBackup(ctx, "uid", "early", began))
			if left := storedNames(t, site); len(left) > 0 {
				t.Errorf("the deletion left %q", left)
			}
		})
	}
}
