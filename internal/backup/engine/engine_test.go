// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
)

func TestDiagnosisReportDoesNotHideBackupsOfAnotherNamespace(t *testing.T) {
	mount := t.TempDir()
	for _, name := range []string{"dr/orders/diagnosis/report.yaml", "shop/orders/timelines/1.json"} {
		file := filepath.Join(mount, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o750); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte("{}"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	store, err := objectstore.Open(objectstore.Config{Path: "local://backups", Mount: mount})
	if err != nil {
		t.Fatal(err)
	}
	if got, err := findNamespace(t.Context(), store, "dr", "orders"); got != "shop" || err != nil {
		t.Errorf("got %q and %v, want shop", got, err)
	}
}
