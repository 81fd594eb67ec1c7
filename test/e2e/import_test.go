// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

func TestImportByClone(t *testing.T) {
	t.Parallel()
	sourceHost(t)
	source := startShop(t, legacy.Options{Bin: mysqld.BinOf(t, env.Version), Flags: legacy.WithGTIDs("--plugin-load-add=mysql_clone.so")})
	m := newImport(t, source, "one_instance", env.Version)
	if isStrict() { // CLONE accepts no IPv6 address
		createAll(t, m.c.Namespace, fmt.Appendf(nil, `{apiVersion: v1, kind: Service, metadata: {name: source}, spec: {clusterIP: None}}
---
{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: source, labels: {kubernetes.io/service-name: source}},
  addressType: IPv6, endpoints: [{addresses: [%q]}], ports: [{port: %d}]}`, source.Host, source.Port))
		m.c.Spec.Import.Source.Host = "source"
	}
	m.underLoad(t, func(*framework.Load) {
		m.begin(t)
		m.follows(t, mysqlv1.ImportClone)
		m.setPhase(t, mysqlv1.ImportCutover)
	})
	m.keepsPasswordSecret(t)
}

// The source has no GTIDs and no TLS, and its accounts use mysql_native_password.
func TestImportFrom57MovesWordPress(t *testing.T) {
	bin57, debian := needsImportSources(t)
	source := startShop(t, legacy.Options{Bin: bin57})
	posts := []string{"Before the copy: Grüße 🚚", "While following", "After the cutover"}
	site := debian.InstallWordPress(t, source)
	site.LogIn(t)
	site.Publish(t, posts[0])

	s3 := startS3(t)
	m := newImport(t, source, "one_instance", import84)
	must(t, s3.WriteSecret(t.Context(), m.c.Namespace))
	m.c.Spec.Backup = &mysqlv1.BackupSpec{StoragePath: storagePath}
	withVariable("mysql_native_password", "ON")(&m.c.Spec)
	p := install(t, m.c)
	m.underLoad(t, func(*framework.Load) {
		m.begin(t)
		m.follows(t, mysqlv1.ImportLogical)
		site.Publish(t, posts[1])
		p.shows(t, nil, "import")
		p.shows(t, nil, "cutover", "--yes")
	})

	site.Database, site.TLS = net.JoinHostPort(m.writeHost(t), "3306"), true
	site.LogIn(t)
	site.Publish(t, posts[2])
	for _, post := range posts {
		site.Shows(t, post)
	}

	becomes(t, m.c, backupTimeout, state{mysqlv1.ConditionBackedUp, metav1.ConditionTrue, ""})
	becomes(t, m.c, backupTimeout, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, ""})
	expectNoPasswordInBackups(t, s3)

	m.reaches(t, mysqlv1.ReasonImportCompleted)
	source.Exec(t, "SET GLOBAL super_read_only = OFF; CALL shop.place('a forgotten client')")
	m.reaches(t, mysqlv1.ReasonSourceWritten)
	m.keepsPasswordSecret(t)
}

func TestImportFromManaged80HasAWayBack(t *testing.T) {
	needsImportSources(t)
	source := startShop(t, legacy.Options{Bin: mysqld.BinOf(t, import80), Privileges: legacy.MinimalPrivileges, Flags: legacy.WithGTIDs()})
	stopHeartbeat := startHeartbeat(t, source)
	m := newImport(t, source, "two_instances", import84)
	m.underLoad(t, func(load *framework.Load) {
		m.restartsCopyAfterDDL(t)
		m.follows(t, mysqlv1.ImportLogical)
		m.repairsChangedRow(t)
		m.setPhase(t, mysqlv1.ImportCutover)
		m.reaches(t, mysqlv1.ReasonCutoverWaiting)
		must(t, load.Flows(t.Context()))
		expectNoWriteEndpoints(t, m.c)
		source.Exec(t, "SET GLOBAL read_only = ON")
	})
	m.keepsPasswordSecret(t)
	m.reaches(t, mysqlv1.ReasonImportCompleted) // heartbeats do not count as writes
	stopHeartbeat()
	m.replicatesBack(t)
}

func (m *liveImport) restartsCopyAfterDDL(t *testing.T) {
	t.Helper()
	release := holdOnSource(t, m.source, blockTableLocks)
	m.begin(t)
	m.awaitLocking(t)
	m.source.Exec(t, "ALTER TABLE shop.sessions COMMENT 'altered'; TRUNCATE shop.sessions; INSERT INTO shop.sessions VALUES (3)")
	release()
	now := m.await(t, "the end of the first copy", func(c *mysqlv1.MySQLCluster) bool {
		return importIs(c, mysqlv1.ReasonCopyFailed) || c.Status.ImportStep() == mysqlv1.ImportFollowing
	})
	if !strings.Contains(importedCondition(now).Message, "altered") {
		t.Errorf("want CopyFailed for an altered table, got %s", describeImport(now))
	}
}

// replicatesBack runs the plugin's statements on the source, which must then get every write since the cutover.
func (m *liveImport) replicatesBack(t *testing.T) {
	t.Helper()
	primary := read(t, m.c).Status.HA.Primary
	password := declareConsumer(t, m.c, "back")
	printer := exec.CommandContext(t.Context(), install(t, m.c).path, "import", m.c.Name, "--way-back",
		"--kubeconfig", os.Getenv("E2E_KUBECONFIG"), "-n", m.c.Namespace)
	printer.Stderr = t.Output()
	script, err := printer.Output()
	must(t, err)
	shell := exec.CommandContext(t.Context(), filepath.Join(mysqld.BinOf(t, import80), "mysql"), "--no-defaults", "-v", "-uroot", "-S", m.source.Socket)
	shell.Stdin = strings.NewReader(strings.NewReplacer(
		"<host>", serviceIP(t, m.c.Namespace, naming.ServiceBinlog(m.c.Name)), "<port>", "3306", "<user>", "back", "<password>", password).Replace(string(script)))
	shell.Stdout, shell.Stderr = t.Output(), t.Output()
	must(t, shell.Run())
	defer func() {
		t.Log("replication errors of the source:", m.source.Value(t, `SELECT GROUP_CONCAT(m) FROM (
			SELECT LAST_ERROR_MESSAGE m FROM performance_schema.replication_connection_status UNION
			SELECT LAST_ERROR_MESSAGE FROM performance_schema.replication_applier_status_by_worker) e`))
	}()
	mustLocal(t, m.c.Namespace, primary, "INSERT INTO shop.orders (note) VALUES ('the way back')")
	for _, query := range []string{shopContent, "SELECT CONCAT(COUNT(*), ' ', BIT_XOR(copy)) FROM shop.ledger"} {
		awaitValue(t, m.source.DB, query, mustLocal(t, m.c.Namespace, primary, query))
	}
}

// badSources are the statements that make a source unfit, those that undo them, and a word of the blocker.
var badSources = []struct{ blocker, cause, remedy string }{
	{"password", "ALTER USER importer IDENTIFIED BY 'another'", "ALTER USER importer IDENTIFIED BY " + strconv.Quote(legacy.Password)},
	{"REPLICATION SLAVE", "REVOKE REPLICATION SLAVE ON *.* FROM importer", "GRANT REPLICATION SLAVE ON *.* TO importer"},
	{"binlog_format", "SET GLOBAL binlog_format = STATEMENT", "SET GLOBAL binlog_format = ROW"},
	{"binlog_expire_logs_seconds", "SET GLOBAL binlog_expire_logs_seconds = 60", "SET GLOBAL binlog_expire_logs_seconds = DEFAULT"},
}

func TestImportCheckRefusesBadSources(t *testing.T) {
	_, debian := needsImportSources(t)
	source := startShop(t, legacy.Options{Bin: mysqld.BinOf(t, import84), Flags: legacy.WithGTIDs("--event-scheduler=OFF")})
	newer := legacy.Start(t, legacy.Options{Bin: mysqld.Bin(t), Host: source.Host})
	m := newImport(t, newer, "one_instance", import84)
	m.c.Spec.Import.Phase, m.mayBeRefused = mysqlv1.ImportCheck, true
	check := func(s *legacy.Server) {
		changeSpec(t, m.c, func(spec *mysqlv1.MySQLClusterSpec) {
			spec.Import.Source.Port = int32(s.Port)
			spec.Import.Threads++ // any change of the spec ends the backoff
		})
	}
	m.begin(t)
	m.isRefused(t, "newer")
	check(debian.StartMariaDB(t, source.Host))
	m.isRefused(t, "set spec.import.source.tls.mode to Disabled") // it has no certificate
	changeSpec(t, m.c, func(spec *mysqlv1.MySQLClusterSpec) {
		spec.Import.Source.TLS = &mysqlv1.ExternalTLS{Mode: mysqlv1.TLSPreferred}
	})
	m.isRefused(t, "MariaDB")
	remedy := "DO 0"
	for _, bad := range badSources {
		source.Exec(t, bad.cause+";"+remedy) // in this order, no retry finds a fit source
		check(source)
		m.isRefused(t, bad.blocker)
		remedy = bad.remedy
	}
	const changes = "SELECT CONCAT(@@global.gtid_executed, ' ', @@read_only)"
	before := source.Value(t, changes)
	source.Exec(t, remedy)
	check(source)
	if got := m.reaches(t, mysqlv1.ReasonSourceChecked).Status.Import; len(got.Blockers) > 0 || got.Step != mysqlv1.ImportChecked {
		t.Errorf("the status of a fit source is %+v", got)
	}
	awaitValue(t, source.DB, changes, before)
	m.hasNoStorage(t)
	m.keepsPasswordSecret(t)
}

func (m *liveImport) isRefused(t *testing.T, blocker string) {
	t.Helper()
	m.await(t, "a blocker with "+blocker, func(c *mysqlv1.MySQLCluster) bool {
		if importIs(c, mysqlv1.ReasonSourceChecked) {
			t.Fatalf("the source has passed the check, want a blocker with %q", blocker)
		}
		return importIs(c, mysqlv1.ReasonSourceRefused) && strings.Contains(strings.Join(c.Status.Import.Blockers, "\n"), blocker)
	})
	m.hasNoStorage(t)
}

func (m *liveImport) hasNoStorage(t *testing.T) {
	t.Helper()
	for _, list := range []client.ObjectList{&corev1.PersistentVolumeClaimList{}, &appsv1.StatefulSetList{}} {
		must(t, env.List(t.Context(), list, client.InNamespace(m.c.Namespace)))
		if n := meta.LenList(list); n > 0 {
			t.Errorf("%T has %d items before the copy", list, n)
		}
	}
}
