// SPDX-License-Identifier: Apache-2.0

package repository_test

import (
	"errors"
	"hash/crc32"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/testing/largestore"
)

// numbered is a stream in which each part begins with its number.
type numbered struct{ offset int64 }

func (n *numbered) Read(p []byte) (int, error) {
	p = p[:min(int64(len(p)), repository.PartSize-n.offset%repository.PartSize)]
	if clear(p); n.offset%repository.PartSize == 0 {
		p[0] = byte(n.offset / repository.PartSize)
	}
	n.offset += int64(len(p))
	return len(p), nil
}

func TestLargeBackupListsItsPartsInPages(t *testing.T) {
	const parts, size = 5, 4*repository.PartSize + 1
	ctx, site := t.Context(), largestore.NewSite(t, newKeys(t), began)
	upload, err := repository.BeginUpload(ctx, []*repository.Repository{site.Repo}, "uid", "large", began)
	must(t, err)
	upload.SetPageSize(2)
	written, read := crc32.NewIEEE(), crc32.NewIEEE()
	var manifest plan.Manifest
	manifest.Parts, manifest.DataSize, err = upload.Write(ctx, io.TeeReader(io.LimitReader(&numbered{}, size), written))
	must(t, err)
	_, err = upload.Commit(ctx, manifest)
	must(t, errors.Join(err, upload.Close(ctx)))

	manifest, err = site.Repo.Backup(ctx, "uid", "large")
	must(t, errors.Join(err, site.Repo.Check(ctx, manifest), site.Repo.Read(ctx, manifest, read)))
	if len(manifest.Parts) != 0 || len(manifest.Pages) != 3 || manifest.DataSize != size || read.Sum32() != written.Sum32() {
		t.Errorf("the manifest is %+v, and the stream has the checksum %x, want %x", manifest, read.Sum32(), written.Sum32())
	}
	objects, err := site.List(ctx, "shop/orders/uid/data")
	must(t, err)
	var stored int64
	for _, object := range objects[:parts] {
		stored += object.Size
	}
	if manifest.Size() != stored {
		t.Errorf("Size() = %d, want %d", manifest.Size(), stored)
	}
	for _, object := range objects {
		broken := copyOf(site, repository.Keys{})
		must(t, broken.Delete(ctx, object.Key))
		if h, err := broken.Repo.Inspect(ctx, site.Timeline); err != nil || !h.Incomplete["large"] {
			t.Errorf("without %s, Inspect() = %v, %v", object.Key, h.Incomplete, err)
		}
	}
	must(t, site.Repo.DeleteBackup(ctx, "uid", "large", began))
	if left, err := site.List(ctx, "shop/orders/uid/data"); err != nil || len(left) > 0 {
		t.Errorf("the deletion left %v, %v", left, err)
	}
}

func TestUploadThatLostAPartIsNotCommitted(t *testing.T) {
	ctx, site := t.Context(), largestore.NewSite(t, repository.Keys{}, began)
	upload, err := repository.BeginUpload(ctx, []*repository.Repository{site.Repo}, "uid", "slow", began)
	must(t, err)
	parts, _, err := upload.Write(ctx, strings.NewReader("data"))
	must(t, errors.Join(err, site.Repo.DeleteAbandoned(ctx, "uid", began.Add(time.Second))))
	_, err = upload.Commit(ctx, plan.Manifest{Parts: parts})
	if _, absent := site.Repo.Backup(ctx, "uid", "slow"); err == nil || !errors.Is(absent, objectstore.ErrNotFound) {
		t.Errorf("Commit() = %v, and the manifest: %v", err, absent)
	}
}
