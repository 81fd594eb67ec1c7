// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/replay"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// server is a mysqld with an instance's certificate and no manager.
type server struct {
	*mysqld.Server
	ca       pki.CA
	secret   string
	instance task.Instance
	client   *source.Client
}

func writeFiles(t *testing.T, dir string, files map[string][]byte) {
	t.Helper()
	for name, content := range files {
		must(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
}

func writeCertificate(t *testing.T, dir string, ca pki.CA, request pki.Request, issued time.Time) {
	t.Helper()
	pair, err := ca.Issue(request, issued)
	must(t, err)
	writeFiles(t, dir, map[string][]byte{
		naming.KeyCACert: ca.CertPEM(), naming.KeyTLSCert: pair.CertPEM, naming.KeyTLSKey: pair.KeyPEM,
	})
}

func startServer(t *testing.T) *server {
	t.Helper()
	ca, err := pki.NewCA(time.Now())
	must(t, err)
	s := &server{ca: ca, secret: t.TempDir()}
	s.instance = task.Instance{Name: "db-0", Host: "127.0.0.1", MySQLPort: mysqld.FreePort(t)}
	certs := t.TempDir()
	writeCertificate(t, certs, ca, pki.InstanceRequest("shop", "db", "db-0"), time.Now())
	s.Server = mysqld.StartBare(t, "--skip-networking=OFF", "--bind-address=127.0.0.1",
		"--port="+strconv.Itoa(s.instance.MySQLPort), "--log-bin=binlog", "--gtid-mode=ON", "--enforce-gtid-consistency=ON",
		"--ssl-ca="+filepath.Join(certs, naming.KeyCACert), "--ssl-cert="+filepath.Join(certs, naming.KeyTLSCert),
		"--ssl-key="+filepath.Join(certs, naming.KeyTLSKey))
	t.Cleanup(func() { s.Kill(t) })
	s.Query(t, `CREATE USER keelson_catchup IDENTIFIED BY 'it''s' REQUIRE X509;
		GRANT REPLICATION SLAVE, CONNECTION_ADMIN ON *.* TO keelson_catchup`)

	// The client is created with a Secret that the server does not accept, and must notice its renewal.
	other, err := pki.NewCA(time.Now())
	must(t, err)
	request := pki.ClientRequest("shop", "db", naming.IdentityBackup)
	writeCertificate(t, s.secret, other, request, time.Now())
	writeFiles(t, s.secret, map[string][]byte{naming.KeyBackupPassword: []byte("x"), naming.KeyCatchupPassword: []byte("x")})
	s.client, err = source.New(task.Cluster{Namespace: "shop", Name: "db", CredentialsDir: s.secret}, "uid")
	must(t, err)
	t.Cleanup(func() { must(t, s.client.Close()) })
	writeCertificate(t, s.secret, ca, request, time.Now())
	return s
}

func (s *server) primary(t *testing.T) source.Primary {
	t.Helper()
	return source.Primary{
		Instance: s.instance,
		Executed: gtid.MustParse(s.Query(t, `SELECT @@gtid_executed`)), Purged: gtid.MustParse(s.Query(t, `SELECT @@gtid_purged`)),
	}
}

// checkFile returns the transactions of a file that mysqlbinlog accepts.
func checkFile(t *testing.T, file []byte) gtid.Set {
	t.Helper()
	dir := t.TempDir()
	writeFiles(t, dir, map[string][]byte{"binlog": file})
	must(t, mysqld.Binlog(t, filepath.Join(dir, "binlog"), io.Discard))
	var found []plan.Transaction
	err := replay.Scan(bytes.NewReader(file), func(tx plan.Transaction) { found = append(found, tx) })
	must(t, err)
	var ids []string
	for _, tx := range found {
		ids = append(ids, tx.GTID)
	}
	all := gtid.MustParse(strings.Join(ids, ","))
	if all.Count() != int64(len(ids)) {
		t.Errorf("the file repeats transactions: %v", ids)
	}
	return all
}

func TestDumpReadsRealServer(t *testing.T) {
	s := startServer(t)
	s.Query(t, `CREATE DATABASE d; CREATE TABLE d.t (id SERIAL, v LONGBLOB);
		SET gtid_next = 'AUTOMATIC:blue'; INSERT INTO d.t (v) VALUES ('before')`)
	from := s.primary(t).Executed
	s.Query(t, `USE d; INSERT INTO t (v) VALUES ('a'); INSERT INTO t (v) VALUES (REPEAT('b', 17 << 20));
		SET gtid_next = 'AUTOMATIC:blue'; INSERT INTO t (v) VALUES ('c'); FLUSH BINARY LOGS;
		SET binlog_transaction_compression = ON; INSERT INTO t (v) VALUES (REPEAT('d', 100000));
		SET gtid_next = 'AUTOMATIC'; INSERT INTO t (v) VALUES ('e')`)
	primary := s.primary(t)
	s.Query(t, `INSERT INTO d.t (v) VALUES ('after')`)
	capture := func(primary source.Primary, from gtid.Set) ([]byte, error) {
		var file bytes.Buffer
		err := Capture(t.Context(), s.client, primary, from, &file)
		return file.Bytes(), err
	}

	if _, err := capture(primary, from); err == nil || !strings.Contains(err.Error(), "Access denied") {
		t.Errorf("Capture() with a wrong password = %v", err)
	}
	writeFiles(t, s.secret, map[string][]byte{naming.KeyCatchupPassword: []byte("it's\n")})

	t.Run("Capture writes exactly the difference", func(t *testing.T) {
		for _, from := range []gtid.Set{from, primary.Executed} {
			file, err := capture(primary, from)
			must(t, err)
			if got, want := checkFile(t, file), primary.Executed.Subtract(from); !got.Equal(want) {
				t.Errorf("Capture() wrote %s, want %s", got, want)
			}
		}
	})
	t.Run("another instance is refused", func(t *testing.T) {
		other := primary
		other.Instance.Name = "db-1"
		if _, err := capture(other, from); !errors.Is(err, pki.ErrIdentity) {
			t.Errorf("Capture() = %v, want ErrIdentity", err)
		}
		db, err := s.client.DB(t.Context(), other.Instance, naming.AccountCatchup)
		must(t, err)
		if err := errors.Join(db.PingContext(t.Context()), db.Close()); !errors.Is(err, pki.ErrIdentity) {
			t.Errorf("Ping() = %v, want ErrIdentity", err)
		}
	})
	t.Run("the spool is bounded and yields committed transactions", func(t *testing.T) {
		checkSpool(t, s, from, primary.Executed)
	})
	t.Run("an incomplete history asks for a full backup", func(t *testing.T) {
		ahead := primary
		ahead.Executed = ahead.Executed.Union(set("A:1"))
		_, errMissing := capture(ahead, from)
		_, errUnknown := capture(primary, from.Union(set("A:1")))
		s.Query(t, `PURGE BINARY LOGS TO 'binlog.000002'`)
		_, errPurged := capture(s.primary(t), from)
		for _, err := range []error{errMissing, errUnknown, errPurged} {
			if !task.IsPermanent(err) || !strings.Contains(err.Error(), "take a full backup") {
				t.Errorf("Capture() = %v, want a permanent error with the remedy", err)
			}
		}
	})
}

func checkSpool(t *testing.T, s *server, from, committed gtid.Set) {
	t.Helper()
	spool := newSpool(t.TempDir())
	spool.maxFileSize, spool.maxSize = 1<<20, 2<<20
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	ended := make(chan error, 1)
	go func() {
		request := dumpRequest{client: s.client, instance: s.instance, exclude: from, mode: dumpFollow}
		ended <- dump(ctx, request, func(stream *binlog.Stream) error { return spool.receive(ctx, stream) })
	}()
	defer func() {
		cancel()
		if err := <-ended; !errors.Is(err, context.Canceled) {
			t.Errorf("dump() = %v, want the cancellation", err)
		}
		spool.close()
	}()
	wanted := committed.Subtract(from)
	var got gtid.Set
	var counts []int
	for !got.Contains(wanted) && ctx.Err() == nil {
		spool.await(ctx, wanted, 100*time.Millisecond)
		b, reader, err := spool.next(binlog.NewGTIDs(committed))
		must(t, err)
		if b.count == 0 {
			continue
		}
		file, err := io.ReadAll(reader)
		must(t, err)
		if in := checkFile(t, file); !in.Equal(b.header.GTIDs) || len(file) > 1<<20 && b.count > 1 {
			t.Errorf("a segment of %d bytes has %s, and its header %s", len(file), in, b.header.GTIDs)
		}
		spool.mu.Lock()
		counts = append(counts, int(spool.received.Set().Count()))
		spool.mu.Unlock()
		got = got.Union(b.header.GTIDs)
		spool.release(b)
	}
	// The large transaction must wait for the first to be released, and the third for the large one.
	if !got.Equal(wanted) || !slices.Equal(counts[:2], []int{1, 2}) {
		t.Errorf("the spool gave %s after receiving %v transactions, want %s", got, counts, wanted)
	}
}
