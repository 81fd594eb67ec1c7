// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startPrimary starts db-0. The instance db-1 has the same address, and so presents the wrong certificate.
func startPrimary(t *testing.T) (*mysqld.Server, *task.Cluster) {
	t.Helper()
	ca, err := pki.NewCA(time.Now())
	must(t, err)
	pair, err := ca.Issue(pki.InstanceRequest("shop", "db", "db-0"), time.Now())
	must(t, err)
	dir, port := t.TempDir(), mysqld.FreePort(t)
	for name, content := range map[string][]byte{
		naming.KeyCACert: ca.CertPEM(), naming.KeyTLSCert: pair.CertPEM, naming.KeyTLSKey: pair.KeyPEM,
		naming.KeyBackupPassword: []byte("x"), naming.KeyCatchupPassword: []byte("x"),
	} {
		must(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	server := mysqld.StartBare(t, "--skip-networking=OFF", "--bind-address=127.0.0.1", "--port="+strconv.Itoa(port),
		"--log-bin=binlog", "--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--ssl-ca="+filepath.Join(dir, naming.KeyCACert),
		"--ssl-cert="+filepath.Join(dir, naming.KeyTLSCert), "--ssl-key="+filepath.Join(dir, naming.KeyTLSKey))
	t.Cleanup(func() { server.Kill(t) })
	for _, account := range []string{naming.AccountBackup, naming.AccountCatchup} {
		server.Query(t, "CREATE USER "+account+" IDENTIFIED BY 'x'; GRANT SELECT, CONNECTION_ADMIN, XA_RECOVER_ADMIN, REPLICATION SLAVE ON *.* TO "+account)
	}
	return server, &task.Cluster{Namespace: "shop", Name: "db", CredentialsDir: dir, Instances: []task.Instance{
		{Name: "db-0", Host: "127.0.0.1", MySQLPort: port}, {Name: "db-1", Host: "127.0.0.1", MySQLPort: port, ManagerPort: port},
	}}
}

func TestAgentReadsOnlyTheNamedOpenPrimary(t *testing.T) {
	server, cluster := startPrimary(t)
	client, err := source.New(*cluster, "uid")
	must(t, err)
	a := &Agent{primary: source.Tracker{Client: client, Open: source.OpenPool}}
	defer a.primary.Close()
	a.Task.Cluster, a.Task.Timeline.ID = cluster, "uid"
	r := site.Request{Primary: "db-0", State: site.State{Timeline: "uid", Role: mysqlv1.SiteStandby}}
	if s, err := a.read(t.Context(), r); err != nil || s.executed.IsEmpty() || !s.applier.Applying.IsZero() {
		t.Errorf("an idle standby gives %+v (%v)", s, err)
	}

	server.Query(t, `CREATE DATABASE d; CREATE TABLE d.t (id SERIAL); XA START 'x'; INSERT INTO d.t VALUES (); XA END 'x'; XA PREPARE 'x'`)
	before := a.primary.Pool()
	r.State.Role, r.Epoch = mysqlv1.SitePrimary, 2
	if s, err := a.read(t.Context(), r); err != nil || !s.preparedXA {
		t.Errorf("a prepared transaction gives %+v (%v)", s, err)
	}
	if a.primary.Pool() == before {
		t.Error("the connections have outlasted their epoch")
	}

	r.Primary = "db-1"
	if _, err := a.read(t.Context(), r); !errors.Is(err, pki.ErrIdentity) {
		t.Errorf("another instance gives %v", err)
	}
	r.Primary = "db-0"
	server.Query(t, "SET GLOBAL offline_mode = ON")
	if _, err := a.read(t.Context(), r); err == nil {
		t.Error("a closed primary is read")
	}

	server.Query(t, "SET GLOBAL offline_mode = OFF; ALTER USER "+naming.AccountCatchup+" ACCOUNT LOCK")
	server.Query(t, "ALTER USER "+naming.AccountBackup+" IDENTIFIED BY 'new'")
	must(t, os.WriteFile(filepath.Join(cluster.CredentialsDir, naming.KeyBackupPassword), []byte("new"), 0o600))
	if _, err := a.read(t.Context(), r); !errors.Is(err, source.ErrReplaced) {
		t.Errorf("a replica with a new password gives %v", err)
	}
}
