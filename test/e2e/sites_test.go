// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

var (
	siteSwitchovers = flag.Int("sites.switchovers", 4, "the number of switchovers by stream and by archive")
	siteMiB         = flag.Int("sites.mib", 0, "the size of further data in TestSitesBesideOtherOperations")
)

// link adds west as the manual describes.
func (p *sitePair) link(t *testing.T, kubectl plugin) {
	t.Helper()
	command := exec.CommandContext(t.Context(), kubectl.path, "sites", "link", p.east.c.Name, "-n", p.east.c.Namespace,
		"--kubeconfig", os.Getenv("E2E_KUBECONFIG"), "--self", "east", "--peer", "west", "--standby-namespace", p.west.c.Namespace,
		"--host", p.east.sourceHost(), "--peer-host", p.west.sourceHost())
	command.Stderr = t.Output()
	out, err := command.Output()
	must(t, err)
	for document := range strings.SplitSeq(string(out), "\n---\n") {
		object := &unstructured.Unstructured{}
		must(t, yaml.Unmarshal([]byte(document), object))
		must(t, env.Create(t.Context(), object))
	}
}

func (s *testSite) addUser(t *testing.T) *mysqlv1.MySQLUser {
	t.Helper()
	user := &mysqlv1.MySQLUser{Namespace: s.c.Namespace, Name: "reports", Spec: mysqlv1.MySQLUserSpec{
		MySQLClusterRef: mysqlv1.ClusterReference{Name: s.c.Name}, PasswordSecretRef: &mysqlv1.SecretKeyReference{Name: "link"},
		Grants: []mysqlv1.Grant{{Privileges: []mysqlv1.Privilege{"SELECT"}, Database: "app"}},
	}}
	must(t, s.Create(t.Context(), user))
	return user
}

func TestCoreSiteSwitchover(t *testing.T) {
	t.Parallel()
	p := newSites(t, "one_instance")
	kubectl := install(t, create(t, p.east.c.Namespace, "one_instance"))
	ready(t, p.east.c, siteTimeout)
	p.east.sql(t, "CREATE TABLE app.ticks (server CHAR(36) PRIMARY KEY); "+
		"CREATE EVENT app.tick ON SCHEDULE EVERY 1 SECOND DO REPLACE INTO app.ticks VALUES (@@server_uuid)")
	p.link(t, kubectl)
	p.east.leads(t)
	expectNoWriteEndpoints(t, p.west.c)
	p.east.addUser(t)
	user := p.west.addUser(t)
	p.west.answers(t, "SELECT COUNT(*), @@event_scheduler FROM mysql.user WHERE User = 'reports'", "1\tOFF")
	noOp := p.west.sql(t, "FLUSH PRIVILEGES; SELECT CONCAT(@@server_uuid, ':1')")
	p.east.answers(t, "SELECT GTID_SUBSET('"+noOp+"', @@gtid_executed)", "1")
	kubectl.shows(t, []string{"east", "west", "Standby"}, "sites")
	if now := becomes(t, p.east.c, siteTimeout, replicasEqual); !strings.Contains(fmt.Sprint(now.Status.Conditions), naming.StandbySite+" had") {
		t.Errorf("the standby was not compared: %+v", now.Status.Conditions)
	}

	if got := p.underLoad(t, func(load *framework.Load) { p.switchTo(t, p.west, load) }); got.Servers != 2 {
		t.Errorf("%d servers acknowledged writes, want 2", got.Servers)
	}
	expectNoWriteEndpoints(t, p.east.c)
	p.east.answers(t, "SELECT COUNT(*), @@event_scheduler, @@super_read_only FROM app.ticks", "2\tOFF\t1")
	awaitSQLObject(t, user, &user.Status.SQLObjectStatus)
	pod, err := env.Run(t.Context(), env.Application(user.Namespace, user.Name, user.Status.SecretName))
	must(t, err)
	app{Container: pod, cluster: p.west.c.Name}.expect(t, "SELECT CURRENT_USER()", "reports@%")
}

func TestSitesReportAStandbyThatDiffers(t *testing.T) {
	p := newSites(t, "one_instance").start(t)
	kubectl := install(t, p.east.c)
	p.east.sql(t, "CREATE TABLE app.amounts (cents INT PRIMARY KEY); INSERT INTO app.amounts VALUES (100)")
	p.west.answers(t, "SELECT cents FROM app.amounts", "100")
	becomes(t, p.east.c, siteTimeout, replicasEqual)
	kubectl.shows(t, []string{"Every replica has"}, "verify")
	west := read(t, p.west.c)
	plant(t, west, west.Status.Primary, "UPDATE app.amounts SET cents = 1")
	kubectl.finds(t, naming.StandbySite, "amounts")
	p.west.reports(t, mysqlv1.ReasonSiteDiverged, "serves no reads")
	servedBy(t, west, naming.ServiceR(west.Name))

	changeSpec(t, p.west.c, func(s *mysqlv1.MySQLClusterSpec) { s.Sites.Rebuild = &mysqlv1.SiteRebuild{Term: s.Sites.Primary.Term} })
	becomes(t, p.east.c, siteTimeout, replicasEqual)
	p.west.answers(t, "SELECT cents FROM app.amounts", "100")
	servedBy(t, west, naming.ServiceR(west.Name), west.Status.Primary)
}

func (p *sitePair) switchRepeatedly(t *testing.T) {
	t.Helper()
	p.underLoad(t, func(load *framework.Load) {
		for n := range *siteSwitchovers {
			p.switchTo(t, p.both()[(n+1)%2], load)
		}
	})
}

func TestSitesSwitchOverByStream(t *testing.T) {
	newSites(t, "two_instances").start(t).switchRepeatedly(t)
}

func TestSitesSwitchOverByArchive(t *testing.T) {
	p := newSites(t, "one_instance").withArchive(t).withoutStream().start(t)
	p.switchRepeatedly(t)
	for _, s := range p.both() {
		const digest = "SELECT COUNT(*), BIT_XOR(copy) FROM app.ledger"
		becomes(t, s.c, siteTimeout, state{mysqlv1.ConditionBackedUp, metav1.ConditionTrue, ""})
		recovered(t, s.c.Namespace, "restored", mysqlv1.RecoverySpec{StoragePath: storagePath, SourceCluster: s.c.Name}).expect(t, digest, s.sql(t, digest))
	}
}

func TestSitesBesideOtherOperations(t *testing.T) {
	p := newSites(t, "two_instances")
	for _, s := range p.both() {
		s.c.Spec.MySQL.Config = map[string]string{
			"lower_case_table_names": "1", "sql_mode": "ANSI_QUOTES", "collation_server": "utf8mb4_unicode_ci", "binlog_transaction_compression": "ON",
		}
		s.c.Spec.Backup, s.c.Spec.UpdateStrategy.Soak = &mysqlv1.BackupSpec{}, &metav1.Duration{}
		s.c.Spec.Storage.Size.Add(resource.MustParse(fmt.Sprint(3**siteMiB, "Mi")))
	}
	if p.startEast(t); *siteMiB > 0 {
		must(t, env.Fill(t.Context(), read(t, p.east.c), *siteMiB))
	}
	p.underLoad(t, func(load *framework.Load) {
		p.addWest(t)
		p.east.leads(t)
		finishes(t, beginRestore(t, p.west.c, nil), mysqlv1.OperationFailed, "standby")
		changeSpec(t, p.west.c, func(s *mysqlv1.MySQLClusterSpec) { s.MySQL.Config["back_log"], s.ReadReplicas = "77", 1 })
		p.west.await(t, "a rolling update", func(c *mysqlv1.MySQLCluster) bool { return c.Status.Rollout.Instance != "" })
		p.commit(t, p.west)
		p.west.await(t, "the end of the rolling update", func(c *mysqlv1.MySQLCluster) bool {
			return c.Status.Rollout.Phase == mysqlv1.RolloutComplete && len(c.Status.ReadReplicas) == 1 && c.Status.ReadReplicas[0].Serving
		})
		p.west.leads(t)
		changeSpec(t, p.west.c, func(s *mysqlv1.MySQLClusterSpec) { s.ReadReplicas = 0 })
		p.switchTo(t, p.east, load)
	})
	mistake := p.east.sql(t, "INSERT INTO app.notes VALUES ('mistake'); "+lastGTID)
	p.east.passesOn(t, "later")
	finishes(t, beginRestore(t, p.east.c, &mysqlv1.RecoveryTarget{BeforeGTID: mistake}), mysqlv1.OperationCompleted, "")
	p.west.reports(t, mysqlv1.ReasonSiteDiverged, "rebuild")
	changeSpec(t, p.east.c, func(s *mysqlv1.MySQLClusterSpec) { s.Sites = nil })
	awaitRemoval(t, &corev1.Service{Namespace: p.east.c.Namespace, Name: naming.ServiceSource(p.east.c.Name)})
	p.east.sql(t, "INSERT INTO app.notes VALUES ('alone')")
	p.west.answers(t, "SELECT @@super_read_only, ("+allNotes+")", "1\tlater,mistake")
}

func TestSitesBesideATableRestoreWaitForIt(t *testing.T) {
	p := newSites(t, "one_instance")
	p.east.c.Spec.Backup = &mysqlv1.BackupSpec{}
	p.startEast(t)
	p.addWest(t)
	p.east.leads(t)
	moment := p.east.sql(t, "INSERT INTO app.notes VALUES ('first'); SELECT DATE_FORMAT(UTC_TIMESTAMP(6), '%Y-%m-%dT%T.%fZ')")
	p.east.passesOn(t, "later")
	restore := beginTableRestore(t, p.east.c, moment, mysqlv1.RestoreObject{Database: "app", Table: "notes", AsTable: "restored"})
	p.east.await(t, "the start of the table restore", func(*mysqlv1.MySQLCluster) bool {
		return env.Get(t.Context(), client.ObjectKeyFromObject(restore), restore) == nil && restore.Status.Attempts > 0
	})
	p.commit(t, p.west)
	p.east.reports(t, mysqlv1.ReasonSiteSwitchoverWaiting, "MySQLTableRestore "+restore.Name)
	finishes(t, restore, mysqlv1.OperationCompleted, "1 table")
	p.west.leads(t)
	for _, s := range p.both() {
		s.answers(t, "SELECT GROUP_CONCAT(note) FROM app.restored", "first")
		noStagingIsLeft(t, s.c)
	}
}

// lastGTID selects the newest transaction that the server has committed itself.
const lastGTID = "SELECT CONCAT(@@server_uuid, ':', REGEXP_SUBSTR(REGEXP_SUBSTR(@@gtid_executed, CONCAT(@@server_uuid, ':[-:0-9]+')), '[0-9]+$'))"

func TestSitesRefuseAWrongPeer(t *testing.T) {
	p := newSites(t, "one_instance")
	p.startEast(t)
	changeSpec(t, p.east.c, func(s *mysqlv1.MySQLClusterSpec) { s.Sites = p.east.c.Spec.Sites })
	ready(t, create(t, p.west.c.Namespace, "one_instance"), siteTimeout)
	p.west.sql(t, "CREATE TABLE app.other (n INT PRIMARY KEY)")
	for _, wrong := range [][3]string{{"east", "west", "both sites are named"}, {"west", "east", "unrelated histories"}} {
		changeSpec(t, p.west.c, func(s *mysqlv1.MySQLClusterSpec) {
			s.Sites = p.west.c.Spec.Sites
			s.Sites.Self, s.Sites.Peers[0].Name, s.Sites.Primary = wrong[0], wrong[1], mysqlv1.SiteTerm{Site: wrong[0], Term: 7}
		})
		for _, s := range p.both() {
			s.reports(t, mysqlv1.ReasonSitesMisconfigured, wrong[2])
			s.answers(t, "SELECT @@read_only, COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'app'", "0\t1")
		}
		changeSpec(t, p.west.c, func(s *mysqlv1.MySQLClusterSpec) { s.Sites = nil })
		awaitRemoval(t, &corev1.Service{Namespace: p.west.c.Namespace, Name: naming.ServiceSource(p.west.c.Name)})
	}
}

func TestSitesRefuseAnOlderSeries(t *testing.T) {
	if !strings.Contains(os.Getenv("E2E_MYSQL_VERSIONS"), "8.4.2") || !strings.HasPrefix(env.Version, "9.") {
		t.Skip("not run: it needs MySQL 9 and 8.4.2; run make e2e-sites")
	}
	p := newSites(t, "one_instance")
	p.west.c.Spec.Version = "8.4.2"
	p.startEast(t)
	p.addWest(t)
	for _, s := range p.both() {
		s.reports(t, mysqlv1.ReasonSitesMisconfigured, "older series")
	}
	becomes(t, p.west.c, siteTimeout, state{mysqlv1.ConditionAvailable, metav1.ConditionFalse, mysqlv1.ReasonRestoreFailed})
	p.east.opens(t)
}
