// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/checkout"
)

// procedure returns the shell commands of the format page: the preamble, and those for a physical backup, a logical
// backup and binlogs.
func procedure(t *testing.T) [4]string {
	t.Helper()
	root, err := checkout.Root()
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(filepath.Join(root, "docs/reference/backup-format.md"))
	blocks := regexp.MustCompile("(?s)```bash\n(.*?)```").FindAllStringSubmatch(string(page), -1)
	if err != nil || len(blocks) != 4 {
		t.Fatalf("the format page has %d shell blocks, want 4: %v", len(blocks), err)
	}
	return [4]string{blocks[0][1], blocks[1][1], blocks[2][1], blocks[3][1]}
}

// listInAPage moves the parts of a manifest into a page, as for a large backup.
const listInAPage = `page=$(dirname "$(jq -r '.parts[0].key' "backups/$id.json")")/parts-00000.json
jq '{format, parts}' "backups/$id.json" > "$page"
manifest=$(jq --arg key "$page" --arg sum "$(sha256sum < "$page" | cut -c1-64)" \
  '.parts = null | .pages = [{key: $key, sha256: $sum}]' "backups/$id.json")
echo "$manifest" > "backups/$id.json"
`

func TestManualProcedureRestoresACompactedStore(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	dir, app := t.TempDir(), w.connect("db-0")
	k := w.localTasks(dir)
	k.base.Namespace, k.base.Source, k.base.Timeline = namespace, cluster, plan.Timeline{ID: w.ha.uid, Created: time.Now()}
	archiver := k.base
	archiver.Kind = task.KindArchive
	archive, stopArchiver := k.start(archiver)
	var all string
	insert := func(id int) {
		app.exec(fmt.Sprintf("INSERT INTO t VALUES (%d)", id))
		all = app.query("SELECT @@GLOBAL.gtid_executed")
		w.eventually("the row is archived", func() bool {
			status := archive.Status().Archive
			return status != nil && set(status.GTIDSet).Equal(set(all))
		})
	}
	app.exec("CREATE TABLE t (id INT PRIMARY KEY)")
	k.backup("physical", plan.Physical)
	insert(1)
	k.backup("logical", plan.Logical)
	insert(2)
	insert(3)
	w.compact(repository.New(objectstore.NewDirectory(filepath.Join(dir, storeDir)), namespace, cluster, repository.Keys{}), k.base.Timeline)
	insert(4)
	stopArchiver()

	blocks := procedure(t)
	preamble, physical, logical, binlogs := "PATH=$bin:$PATH\n"+blocks[0], blocks[1], blocks[2], blocks[3]
	if os.Geteuid() == 0 {
		preamble += "options+=(--user=root)\n"
	}
	for id, steps := range map[string]string{"physical": listInAPage + physical, "logical": logical} {
		work := filepath.Join(w.dir, id)
		script := preamble + `trap '[[ ! -e $work/pid ]] || stop' EXIT` + "\n" + steps + binlogs +
			"sql -Ne 'SELECT GROUP_CONCAT(id ORDER BY id) FROM " + database + ".t'"
		cmd := exec.CommandContext(t.Context(), "bash", "-c", script)
		cmd.Dir = filepath.Join(dir, storeDir, namespace, cluster, w.ha.uid)
		cmd.Env = append(os.Environ(), "id="+id, "work="+work, "bin="+w.bin)
		out, err := cmd.CombinedOutput()
		if err != nil || !strings.HasSuffix(string(out), all+"\n1,2,3,4\n") {
			t.Errorf("the procedure for a %s backup, which needs jq and zstd, did not restore %s: %v\n%s", id, all, err, out)
		}
	}
}
