// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/observability/monitoring"
)

var checkout = os.DirFS("../..")

func records(t *testing.T) []Record {
	t.Helper()
	all, err := Records(checkout)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func recordOf(t *testing.T, release string) Record {
	t.Helper()
	for _, r := range records(t) {
		if r.Release == release {
			return r
		}
	}
	t.Fatalf("release %s has no record; run make release-record VERSION=%[1]s", release)
	return Record{}
}

func surfaceOf(t *testing.T, tree fs.FS) []string {
	t.Helper()
	facts, err := Surface(tree)
	if err != nil {
		t.Fatal(err)
	}
	return facts
}

// lost returns the facts of a release that a surface lacks. The tests of cmd/manager check the manager's flags.
func lost(r Record, surface []string) []string {
	return slices.DeleteFunc(Missing(r.Facts, slices.Concat(surface, r.WithPrefix(ManagerPrefix))), func(fact string) bool {
		// Only instance managers that are no longer supported could cause this reason.
		return fact == "reason CertificateNeedsRestart" || isBackupCategory(fact)
	})
}

// isBackupCategory matches the category that 0.6.0 removes, because it hid the resource Backup of other operators.
func isBackupCategory(fact string) bool {
	return strings.HasPrefix(fact, "crd ") && strings.HasSuffix(fact, " name backup")
}

// Stored MySQLUsers can have any value of the CRD's former enum of privileges (ADR 0070).
func TestStoredPrivilegesAreValid(t *testing.T) {
	const enum = "ALL,ALTER,ALTER ROUTINE,CREATE,CREATE ROUTINE,CREATE TEMPORARY TABLES,CREATE VIEW,DELETE,DROP,EVENT,EXECUTE," +
		"INDEX,INSERT,LOCK TABLES,PROCESS,REFERENCES,REPLICATION CLIENT,SELECT,SHOW DATABASES,SHOW VIEW,TRIGGER,UPDATE"
	for name := range strings.SplitSeq(enum, ",") {
		global, local := grants.Grant{Privileges: []string{name}}, grants.Grant{Privileges: []string{name}, Database: "d"}
		if global.Check() != nil && local.Check() != nil {
			t.Errorf("%s is refused: %v", name, local.Check())
		}
	}
}

func TestOnlyNamesOfTheManualAreRecorded(t *testing.T) {
	tree := fstest.MapFS{"docs/page.md": {Data: []byte("Set example.com/paused. Run it with `--to-time`, and read the " +
		"identity from `password` of `<name>-app`.")}}
	shown := []string{"annotation example.com/paused", "key password", "object Secret NAME-app", "plugin restore --to-time string"}
	hidden := []string{
		"annotation example.com/pause", "key identity", "object Secret NAME-ca", "plugin restore --to string", "manager task",
		"manager operator --debug bool",
	}
	if got, err := Shown(tree, slices.Concat(shown, hidden)); err != nil || !slices.Equal(got, shown) {
		t.Errorf("Shown() = %q, %v, want %q", got, err, shown)
	}
}

func TestSurfaceOfEarlierReleasesIsKept(t *testing.T) {
	current := surfaceOf(t, checkout)
	for _, r := range records(t) {
		for _, fact := range lost(r, current) {
			t.Errorf("removed or changed since %s: %s", r.Release, fact)
		}
	}
}

func TestEveryReleaseHasARecord(t *testing.T) {
	text, err := fs.ReadFile(checkout, "make/olm.mk")
	if err != nil {
		t.Fatal(err)
	}
	releases := regexp.MustCompile(`(?m)^RELEASED := (.+)$`).FindSubmatch(text)
	if releases == nil {
		t.Fatal("make/olm.mk does not list the releases in RELEASED")
	}
	for release := range strings.FieldsSeq(string(releases[1])) {
		number, _, _ := strings.Cut(release, "=")
		if r := recordOf(t, number); len(r.Manifests) == 0 || len(r.WithPrefix(ManagerPrefix)) == 0 {
			t.Errorf("the record of %s lacks manifests or flags", number)
		}
	}
}

// A name in the source code does not prove that a PrometheusRule gets the alert.
func TestAlertsOfEarlierReleasesAreBuilt(t *testing.T) {
	var built []string
	cluster := monitoring.Cluster{Namespace: "shop", Name: "db", Replicas: 3}
	for _, name := range monitoring.Names(slices.Concat(cluster.Alerts(), monitoring.OperatorAlerts())) {
		built = append(built, "alert "+name)
	}
	for _, r := range records(t) {
		for _, fact := range Missing(r.WithPrefix("alert "), built) {
			t.Errorf("removed since %s: %s", r.Release, fact)
		}
	}
}

// edited is a checkout in which some files are replaced.
type edited struct {
	fs.FS
	files fstest.MapFS
}

func (e edited) ReadFile(name string) ([]byte, error) {
	if file := e.files[name]; file != nil {
		return file.Data, nil
	}
	return fs.ReadFile(e.FS, name)
}

func TestBreakingChangesAreDetected(t *testing.T) {
	const crd = "config/crd/bases/mysql.keelson.dev_mysqlclusters.yaml"
	changes := []struct{ file, from, to, want string }{
		{crd, " maxSize:", " maximumSize:", "crd MySQLCluster v1 .spec.storage.maxSize optional"},
		{crd, "default: Reclone", "default: Manual", `.errantPolicy string, default "Reclone"`},
		{crd, "- Preferred\n", "- Soft\n", `allows "Preferred"`},
		{"docs/reference/conditions.md", "`PrimaryOpen`", "`Writable`", "reason PrimaryOpen"},
		{"docs/reference/conditions.md", "### Durable", "### Safe", "condition Durable"},
		{"internal/kube/naming/labels.go", `"/paused"`, `"/suspended"`, "annotation mysql.keelson.dev/paused"},
		{"docs/reference/metrics.md", "| kind, result |", "| kind |", "metric mysql_operator_orders_total"},
		{"docs/reference/events.md", "`PrimaryChanged`", "`NewPrimary`", "event PrimaryChanged Normal"},
		{"internal/observability/monitoring/alerts_instances.go", `"MySQLWritesHang"`, `"MySQLCommitsHang"`, "alert MySQLWritesHang"},
		{chartDir + "/values.yaml", "\nnetworkPolicy:", "\npolicies:", "helm-value .networkPolicy.enabled"},
	}
	tree := edited{checkout, fstest.MapFS{}}
	for _, c := range changes {
		text, err := tree.ReadFile(c.file)
		if err != nil || !strings.Contains(string(text), c.from) {
			t.Fatalf("%s lacks %q: %v", c.file, c.from, err)
		}
		tree.files[c.file] = &fstest.MapFile{Data: []byte(strings.ReplaceAll(string(text), c.from, c.to))}
	}
	got := strings.Join(lost(recordOf(t, "0.5.0"), surfaceOf(t, tree)), "\n")
	for _, c := range changes {
		if !strings.Contains(got, c.want) {
			t.Errorf("replacing %q with %q in %s did not report %q", c.from, c.to, c.file, c.want)
		}
	}
}

// A release is recorded from its commit, so an unreadable example must be found before then.
func TestExamplesCanBeRecorded(t *testing.T) {
	t.Parallel()
	if all, err := Manifests(checkout); err != nil || len(all) == 0 {
		t.Errorf("found %d examples: %v", len(all), err)
	}
}
