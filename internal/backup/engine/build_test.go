// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"io"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestDownloadReportsProgressWithinAPart(t *testing.T) {
	s := newSite(t, volume(t.TempDir()))
	upload, parts := s.upload("a")
	backup, err := upload.Commit(t.Context(), plan.Manifest{Method: plan.Logical, Time: ago(0), Parts: parts, DataSize: backupSize})
	must(t, errors.Join(err, upload.Close(t.Context())))
	w := &restoration{Runner: s.runner(task.KindRestore, ""), repo: s.repo}
	must(t, w.download(t.Context(), backup, func(_ context.Context, from io.Reader) error {
		read, err := io.CopyN(io.Discard, from, 100)
		if reported := w.Report.Status().Bytes; reported != read {
			t.Errorf("the status has %d bytes, want the %d that were read", reported, read)
		}
		return err
	}))
}
