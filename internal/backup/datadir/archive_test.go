// SPDX-License-Identifier: Apache-2.0

package datadir_test

import (
	"bytes"
	"crypto/rand"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/onsi/gomega"

	"github.com/keelson-dev/mysql-operator/internal/backup/datadir"
)

func TestArchiveWithSeparateFilesUnpacksToItsDirectory(t *testing.T) {
	long := "app/" + strings.Repeat("é", 100) + ".ibd" // needs an extended header
	files := map[string][]byte{"app/a.ibd": make([]byte, 1025), long: make([]byte, 1024), "app/empty.ibd": {}, "z": make([]byte, 7)}
	g, source := gomega.NewWithT(t), t.TempDir()
	g.Expect(os.Mkdir(filepath.Join(source, "app"), 0o750)).To(gomega.Succeed())
	for name, content := range files {
		_, _ = rand.Read(content)
		g.Expect(os.WriteFile(filepath.Join(source, name), content, 0o600)).To(gomega.Succeed())
	}
	var lengths []int
	for _, separate := range [][]string{nil, {"dropped.ibd", long, "app/empty.ibd", "app", "app/a.ibd"}} {
		archive, err := datadir.NewArchive(source, separate)
		g.Expect(err).NotTo(gomega.HaveOccurred())
		var stream bytes.Buffer
		g.Expect(archive.WriteHead(&stream)).To(gomega.Succeed())
		for i, section := range archive.Sections() {
			content, err := io.ReadAll(iotest.HalfReader(section))
			g.Expect(err).NotTo(gomega.HaveOccurred())
			g.Expect(bytes.HasPrefix(content, files[separate[i]])).To(gomega.BeTrue(), separate[i])
			stream.Write(content)
		}
		lengths = append(lengths, stream.Len())
		restored := filepath.Join(t.TempDir(), "data")
		g.Expect(datadir.Unpack(&stream, restored)).To(gomega.Succeed())
		for name, content := range files {
			g.Expect(os.ReadFile(filepath.Join(restored, name))).To(gomega.Equal(content), name)
		}
	}
	g.Expect(lengths[1]).To(gomega.Equal(lengths[0]))
}
