// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"os"
	"path/filepath"
	"testing"
)

// tearSystemPage leaves the transaction system page as a crash in the middle of its write does: whole in a doublewrite
// file, and without its end in the tablespace.
func (w *world) tearSystemPage(datadir string) {
	w.t.Helper()
	const size, number = 16 << 10, 5
	systemPath, copiesPath := filepath.Join(datadir, "ibdata1"), filepath.Join(datadir, "#ib_16384_1.dblwr")
	system, err := os.ReadFile(systemPath)
	w.must(err)
	copies, err := os.ReadFile(copiesPath)
	w.must(err)
	page := system[number*size:][:size]
	copy(copies[len(copies)-size:], page)
	clear(page[size/4:])
	w.must(os.WriteFile(copiesPath, copies, 0o600))
	w.must(os.WriteFile(systemPath, system, 0o600))
}

func TestOnlyInstanceRecoversFromATornSystemPage(t *testing.T) {
	w, n := onlineWorld(t, nil)
	app := w.connect(n.name)
	app.exec("CREATE TABLE t (id INT PRIMARY KEY)")
	app.exec("INSERT INTO t VALUES (1)")
	n.restartContainer(func() { w.tearSystemPage(n.setup.Paths.Datadir()) })
	w.connect(n.name).expectRows("1")
}
