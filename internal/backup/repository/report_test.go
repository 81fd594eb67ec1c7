// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/onsi/gomega"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestOnlyLatestReportsAreKept(t *testing.T) {
	g := gomega.NewWithT(t)
	dir := t.TempDir()
	store, err := objectstore.Open(objectstore.Config{Path: "local://backups", Mount: dir})
	g.Expect(err).To(gomega.Succeed())
	r := New(store, "shop", "db", Keys{})
	for i := range maxReports + 2 {
		g.Expect(r.PutReport(t.Context(), &task.Report{Name: fmt.Sprintf("%02d.yaml", i), Content: []byte("text")})).To(gomega.Succeed())
	}
	files, err := filepath.Glob(filepath.Join(dir, "shop", "db", "diagnosis", "*.yaml"))
	g.Expect(files, err).To(gomega.HaveLen(maxReports))
	g.Expect(filepath.Base(files[0])).To(gomega.Equal("02.yaml"))
	g.Expect(os.ReadFile(files[0])).To(gomega.BeEquivalentTo("text"))
	g.Expect(r.PutReport(t.Context(), &task.Report{Name: "../other.yaml"})).NotTo(gomega.Succeed())
}
