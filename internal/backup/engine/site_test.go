// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/follow/site/link"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
	"github.com/keelson-dev/mysql-operator/internal/testing/flaky"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func siteCredentials(t *testing.T, ca pki.CA, request pki.Request) string {
	t.Helper()
	pair, err := ca.Issue(request, time.Now())
	succeed(t, err)
	dir := t.TempDir()
	for name, content := range map[string][]byte{
		naming.KeyCACert: ca.CertPEM(), naming.KeyTLSCert: pair.CertPEM, naming.KeyTLSKey: pair.KeyPEM,
		naming.KeyBackupPassword: []byte("x"), naming.KeyCatchupPassword: []byte("x"), "link": []byte(strings.Repeat("k", 32)),
	} {
		succeed(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	return dir
}

func startSiteDonor(t *testing.T) (*mysqld.Server, task.Cluster) {
	t.Helper()
	ca, err := pki.NewCA(time.Now())
	succeed(t, err)
	dir, port := siteCredentials(t, ca, pki.InstanceRequest("shop", "db", "db-0")), mysqld.FreePort(t)
	server := mysqld.StartBare(t, "--skip-networking=OFF", "--bind-address=127.0.0.1", fmt.Sprint("--port=", port),
		"--plugin-load-add=mysql_clone.so", "--ssl-ca="+filepath.Join(dir, naming.KeyCACert),
		"--ssl-cert="+filepath.Join(dir, naming.KeyTLSCert), "--ssl-key="+filepath.Join(dir, naming.KeyTLSKey))
	t.Cleanup(func() { server.Kill(t) })
	server.Query(t, "CREATE USER "+naming.AccountBackup+" IDENTIFIED BY 'x'; GRANT BACKUP_ADMIN ON *.* TO "+naming.AccountBackup+`;
		CREATE DATABASE d; CREATE TABLE d.t (id SERIAL, v LONGBLOB);`+strings.Repeat("INSERT INTO d.t (v) VALUES (REPEAT(RANDOM_BYTES(1024), 1024));", 40))
	job := siteCredentials(t, ca, pki.Request{Identity: pki.Identity{Namespace: "shop", Cluster: "db", Role: naming.IdentityBackup}})
	return server, task.Cluster{Namespace: "shop", Name: "db", CredentialsDir: job, Instances: []task.Instance{{Name: "db-0", Host: "127.0.0.1", MySQLPort: port}}}
}

// serveSite answers as the agent of the donor's site does, and returns its address.
func serveSite(t *testing.T, cluster task.Cluster, lend link.Lend) string {
	t.Helper()
	client, errClient := source.New(cluster, "east")
	listener, errListen := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	succeed(t, errors.Join(errClient, errListen))
	var lessor link.Lessor
	go link.Serve(t.Context(), listener, func(socket net.Conn) {
		switch conn, request, err := link.Accept(socket, cluster.CredentialsDir+"/link"); {
		case err != nil:
		case request.Kind == link.Lease:
			_ = lessor.Grant(t.Context(), conn, request.LeaseID, lend)
		case request.Kind == link.Resume:
			if err := lessor.Resume(conn, request.LeaseID); err != nil {
				_ = link.Send(conn, link.Message{Error: err.Error()})
			}
		default:
			if session, err := client.Dial(t.Context(), cluster.Instances[0], naming.AccountBackup, time.Minute); err == nil {
				_ = link.Send(conn, link.Message{})
				session.Splice(conn)
			}
		}
	})
	return listener.Addr().String()
}

func TestSiteCopyResumesAfterTheLinkBreaks(t *testing.T) {
	const beforeDrop = 90 << 20
	server, cluster := startSiteDonor(t)
	offer, returned := link.Offer{Manifest: plan.Manifest{MySQLVersion: server.Query(t, "SELECT SUBSTRING_INDEX(@@version, '-', 1)")}}, make(chan error, 2)
	available, loseDonor := context.WithCancel(t.Context())
	defer loseDonor()
	proxy := flaky.Start(t, serveSite(t, cluster, func(ctx context.Context, use func(context.Context, link.Offer) error) error {
		ctx, cancel := context.WithCancel(ctx)
		defer context.AfterFunc(available, cancel)()
		returned <- use(ctx, offer)
		return nil
	}))
	proxy.DropAllAfter(beforeDrop)
	site := task.Site{Address: fmt.Sprint("127.0.0.1:", proxy.Port), KeyFile: cluster.CredentialsDir + "/link"}
	w := &restoration{
		directory: filepath.Join(t.TempDir(), "data"),
		Task:      task.Task{Cluster: &cluster, Site: &site, WorkDir: t.TempDir()}, Programs: tempserver.Programs{Dir: mysqld.Bin(t)}, Report: &task.Reporter{},
	}
	_, err := w.cloneSite(t.Context())
	succeed(t, err)
	succeed(t, <-returned)
	if proxy.Drops.Load() != 1 || proxy.Sent.Load() >= 2*beforeDrop {
		t.Errorf("%d bytes were sent with %d drops; want one drop, and no second copy", proxy.Sent.Load(), proxy.Drops.Load())
	}
	copied, err := w.Programs.Start(t.Context(), w.directory)
	succeed(t, err)
	defer copied.Kill()
	const digest = "SELECT SUM(CRC32(v)) FROM d.t"
	var got string
	if err := copied.DB.QueryRowContext(t.Context(), digest).Scan(&got); got != server.Query(t, digest) {
		t.Errorf("the copy has other rows: %s (%v)", got, err)
	}

	err = link.Hold(t.Context(), site, func(ctx context.Context, _ link.Offer) error {
		loseDonor()
		<-ctx.Done()
		return ctx.Err()
	})
	if !strings.Contains(fmt.Sprint(err), "the donor was lost") {
		t.Errorf("the loss of the donor gives %v", err)
	}
}
