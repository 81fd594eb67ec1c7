// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"cmp"
	"context"
	"crypto/tls"
	"database/sql"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/agent"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/call"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// sourceBin returns the source's programs, which `make test-feed` replaces with those of older versions.
func sourceBin(t *testing.T) string {
	t.Helper()
	return cmp.Or(os.Getenv("KEELSON_FEED_SOURCE_BIN"), mysqld.Bin(t)) //nolint:forbidigo // a test has no flags for it
}

// rig plays the operator for a real Job and a real feed. The Job's temporary server then serves as the primary.
type rig struct {
	source *legacy.Server
	ca     pki.CA
	task   task.Task
	job    *job
	jobLog logr.Logger
	// ended is closed once the Job has returned failure.
	ended   chan struct{}
	failure error

	request      control.Request
	operator     *tls.Config
	feedPort     int
	agentAddress string
	stopAgent    func()
	lastHealthy  time.Time
}

func newRig(t *testing.T, from *legacy.Server) *rig {
	t.Helper()
	ca, err := pki.NewCA(time.Now())
	must(t, err)
	r := &rig{source: from, ca: ca, feedPort: mysqld.FreePort(t)}
	dir := r.credentials(t, naming.IdentityInstance, "db-0")
	r.task = task.Task{
		Cluster:  &task.Cluster{Namespace: "shop", Name: "db", CredentialsDir: dir, Database: "shop", Owner: "app"},
		External: &task.External{Host: from.Host, Port: from.Port, PasswordFile: dir + "/password", SSLMode: "PREFERRED"},
		Import: &task.Import{
			UserFile: dir + "/username", ImporterPasswordFile: dir + "/other", VolumeBytes: 1 << 40,
			Config:            map[string]string{"mysql_native_password": "ON", mycnf.NativeKeys: "ON"},
			AcceptDifferences: []string{check.SessionTimeZone},
		},
		Restore: &task.Restore{Port: mysqld.FreePort(t), OwnerPasswordFile: dir + "/other"},
	}
	r.request.Status.Step = mysqlv1.ImportFollowing
	r.request.Primary = task.Instance{Name: "db-0", Host: "127.0.0.1", MySQLPort: r.task.Restore.Port}
	r.operator = r.clientTLS(t, naming.IdentityOperator)
	return r
}

func (r *rig) clientTLS(t *testing.T, role string) *tls.Config {
	t.Helper()
	return pki.ClientTLS(source.Certificates(r.credentials(t, role, "")), pki.AcceptCluster("shop", "db"), time.Now)
}

func (r *rig) credentials(t *testing.T, role, instance string) string {
	t.Helper()
	pair, err := r.ca.Issue(pki.Request{Identity: pki.Identity{Namespace: "shop", Cluster: "db", Role: role, Instance: instance}}, time.Now())
	must(t, err)
	dir := t.TempDir()
	for name, content := range map[string]string{
		naming.KeyCACert: string(r.ca.CertPEM()), naming.KeyTLSCert: string(pair.CertPEM), naming.KeyTLSKey: string(pair.KeyPEM),
		naming.KeyBackupPassword: "backup", naming.KeyCatchupPassword: "catchup", "other": "other",
		"username": legacy.User, "password": legacy.Password,
	} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	return dir
}

func await(t *testing.T, done func() bool, describe func() any) {
	t.Helper()
	for deadline := time.After(deadline); !done(); {
		select {
		case <-deadline:
			t.Fatalf("timed out at %+v", describe())
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// deadline allows for fifty generated schemas on a busy machine. The benchmark raises it.
var deadline = 8 * time.Minute

func (r *rig) start(t *testing.T, kind task.Kind) {
	t.Helper()
	r.task.Kind, r.task.WorkDir = kind, t.TempDir()
	j := &job{Task: r.task, Programs: tempserver.Programs{Dir: mysqld.Bin(t)}, Report: &task.Reporter{}, Log: r.jobLog}
	ended := make(chan struct{})
	r.job, r.ended = j, ended
	go func() {
		defer close(ended)
		r.failure = j.run(t.Context())
	}()
	t.Cleanup(func() { <-ended })
}

// reaches returns the error of a Job that ends before a stage.
func (r *rig) reaches(t *testing.T, stage string) (err error) {
	t.Helper()
	await(t, func() bool {
		select {
		case <-r.ended:
			err = r.failure
			return true
		default:
			return r.job.Report.Status().Stage == stage
		}
	}, func() any { return r.job.Report.Status() })
	return err
}

func (r *rig) run(t *testing.T, kind task.Kind) task.ImportFindings {
	t.Helper()
	r.start(t, kind)
	must(t, r.reaches(t, task.StageServing))
	return *r.job.Report.Status().Import
}

func (r *rig) primary() *sql.DB { return r.job.server.DB }

// follow does what an instance manager would.
func (r *rig) follow(t *testing.T) {
	t.Helper()
	r.restartAgent(t)
	r.startChannel(t)
}

// replaceFailedChannel makes the feed send a failed transaction again. The pause lets the agent see the error.
func (r *rig) replaceFailedChannel(t *testing.T) {
	t.Helper()
	if applier, _ := feed.ReadApplier(t.Context(), r.primary()); len(applier.Failures) == 0 {
		r.lastHealthy = time.Now()
	} else if time.Since(r.lastHealthy) > time.Second {
		must(t, tables.Exec(t.Context(), r.primary(), "STOP REPLICA", "RESET REPLICA ALL"))
		r.startChannel(t)
	}
}

func (r *rig) startChannel(t *testing.T) {
	t.Helper()
	const channel = " FOR CHANNEL 'keelson_feed'"
	r.lastHealthy = time.Now()
	must(t, tables.Exec(t.Context(), r.primary(), "SET GLOBAL offline_mode = OFF, GLOBAL super_read_only = ON",
		fmt.Sprintf(`CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = %d, SOURCE_USER = 'keelson_feed', SOURCE_SSL = 1,
			SOURCE_SSL_CERT = '%[2]s/tls.crt', SOURCE_SSL_KEY = '%[2]s/tls.key', SOURCE_AUTO_POSITION = 1, SOURCE_CONNECT_RETRY = 1,
			SOURCE_RETRY_COUNT = 1000`, r.feedPort, r.task.Cluster.CredentialsDir)+channel,
		"CHANGE REPLICATION FILTER REPLICATE_WILD_IGNORE_TABLE = ('mysql.%')"+channel, "START REPLICA"+channel))
}

func (r *rig) restartAgent(t *testing.T) {
	t.Helper()
	if r.stopAgent != nil {
		r.stopAgent()
	}
	a := &agent.Agent{Task: r.task, FeedAddress: "127.0.0.1:" + strconv.Itoa(r.feedPort), Log: logr.Discard()}
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = a.Run(ctx, listener) }) // sync reports a failure
	r.agentAddress, r.stopAgent = listener.Addr().String(), func() { cancel(); running.Wait() }
	t.Cleanup(r.stopAgent)
}

// sync sends the stored state until a report matches.
func (r *rig) sync(t *testing.T, until func(control.Report) bool) (report control.Report) {
	t.Helper()
	var err error
	await(t, func() bool {
		r.replaceFailedChannel(t)
		before := report.Problem
		if report, err = call.Send[control.Report](t.Context(), r.agentAddress, r.operator, r.request); report.Problem != before {
			t.Logf("%s: %q", r.request.Status.Step, report.Problem)
		}
		if stored := &r.request.Status; report.Verification != nil {
			stored.Verification, stored.Checkpoints = report.Verification, report.Checkpoints
		}
		return err == nil && until(report)
	}, func() any { return fmt.Sprintf("%+v, %+v (%v)", report, report.Verification, err) })
	return report
}

// repairAll compares all tables again, and returns what differs after the repairs.
func (r *rig) repairAll(t *testing.T) []mysqlv1.ImportMismatch {
	t.Helper()
	r.request.Verify += "x"
	return r.sync(t, func(report control.Report) bool {
		v := report.Verification
		return v != nil && v.Request == r.request.Verify && (v.CompletionTime != nil || v.Compared == v.Tables && len(v.Unrepairable()) > 0)
	}).Verification.Mismatches
}

// verify compares all tables again, and returns what differs or has ever been repaired.
func (r *rig) verify(t *testing.T) []mysqlv1.ImportMismatch {
	t.Helper()
	left := r.repairAll(t)
	return append(left, r.request.Status.Verification.Repairs...)
}

// step returns the first report of a step that is not about a temporary problem.
func (r *rig) step(t *testing.T, step mysqlv1.ImportStep) control.Report {
	t.Helper()
	stored := &r.request.Status
	if stored.Step = step; step == mysqlv1.ImportFencing {
		stored.Cutover = &mysqlv1.ImportCutoverStatus{Number: cmp.Or(stored.Cutover, &mysqlv1.ImportCutoverStatus{}).Number + 1, Undo: "read_only"}
	}
	return r.sync(t, func(report control.Report) bool { return !report.Temporary })
}

// hold runs statements in a session that lasts until the result is called.
func (r *rig) hold(t *testing.T, statements string) (release func()) {
	t.Helper()
	conn, err := r.source.DB.Conn(t.Context())
	must(t, err)
	must(t, tables.Exec(t.Context(), conn, statements))
	return func() { tables.Discard(conn) }
}
