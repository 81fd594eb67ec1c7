// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// pair is a source and a replica that receives but never applies, so that its transactions are only in its relay logs.
type pair struct {
	source, replica *mysqld.Server
	datadir         string // of the source
	relay           string // the index of the replica's relay logs
}

// realPair starts both with more options.
func realPair(t *testing.T, more ...string) pair {
	t.Helper()
	port := mysqld.FreePort(t)
	source, data := realServer(t, append(more, "--skip-networking=OFF", "--bind-address=127.0.0.1", fmt.Sprintf("--port=%d", port))...)
	source.Query(t, "SET sql_log_bin=0; CREATE USER r@'%' IDENTIFIED BY 'r'; GRANT REPLICATION SLAVE ON *.* TO r@'%'")
	replica, datadir := realServer(t, append(more, "--server-id=2", "--relay-log=relay", "--relay-log-index="+mycnf.RelayIndex, "--relay-log-recovery=OFF")...)
	replica.Query(t, fmt.Sprintf(`CHANGE REPLICATION SOURCE TO SOURCE_HOST='127.0.0.1', SOURCE_PORT=%d, SOURCE_USER='r', SOURCE_PASSWORD='r',
		GET_SOURCE_PUBLIC_KEY=1, SOURCE_AUTO_POSITION=1, SOURCE_CONNECT_RETRY=1; START REPLICA IO_THREAD`, port))
	t.Cleanup(func() { source.Kill(t) }) // a clean stop waits ten seconds for the replica's connection
	return pair{source: source, replica: replica, datadir: data, relay: filepath.Join(datadir, mycnf.RelayIndex)}
}

func (p pair) received(t *testing.T) gtid.Set {
	t.Helper()
	text := p.replica.Query(t, "SELECT RECEIVED_TRANSACTION_SET FROM performance_schema.replication_connection_status")
	return gtid.MustParse(strings.ReplaceAll(text, "\n", ""))
}

// execute runs the statement on the source and waits until the replica has received it.
func (p pair) execute(t *testing.T, statement string) gtid.Set {
	t.Helper()
	p.source.Query(t, strings.TrimPrefix(statement, "- "))
	want := executed(t, p.source)
	eventually(t, fmt.Sprintf("after %q the replica has %s", statement, want), func() bool { return p.received(t).Equal(want) })
	return want
}

func TestScanRelayFindsWhatWasReceived(t *testing.T) {
	p := realPair(t)
	for i, statement := range statements {
		want := p.execute(t, statement)
		r, err := ScanRelay(p.relay)
		if err != nil {
			t.Fatalf("after %q: %v", statement, err)
		}
		if !r.Found.Equal(want) {
			t.Fatalf("after %q: scanned %s, received %s", statement, r.Found, want)
		}
		switch i % 6 {
		case 2:
			p.replica.Query(t, "FLUSH RELAY LOGS")
		case 5: // the receiver connects again and asks by GTID
			p.replica.Query(t, "STOP REPLICA IO_THREAD; START REPLICA IO_THREAD")
		}
	}
	p.replica.Kill(t)
	r, err := ScanRelay(p.relay)
	if err != nil {
		t.Fatal(err)
	}
	if want := executed(t, p.source); !r.Found.Equal(want) || len(r.Files) < 5 {
		t.Errorf("after a crash: scanned %s in %v, received %s", r.Found, r.Files, want)
	}
	remove(t, filepath.Join(filepath.Dir(p.relay), r.Files[2]))
	if r, err := ScanRelay(p.relay); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("without one of its relay logs it holds %s, %v, want an error", r.Found, err)
	}
}

// If all relay logs are deleted, for example from a full disk, the replica must not appear to have received nothing:
// it could be elected without writes that it acknowledged.
func TestScanRelayFailsWithoutFiles(t *testing.T) {
	index := filepath.Join(t.TempDir(), "relay.index")
	if err := os.WriteFile(index, []byte("./relay.000001\n./relay.000002\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if r, err := ScanRelay(index); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("without its relay logs it holds %q, %v, want an error", r.Found, err)
	}
}

// A node reset can truncate a relay log anywhere. Only complete transactions count.
func TestScanRelayIgnoresPartialTransaction(t *testing.T) {
	p := realPair(t)
	p.execute(t, "CREATE DATABASE first")
	paths, _, err := readIndex(p.relay)
	if err != nil {
		t.Fatal(err)
	}
	path := paths[len(paths)-1]
	ends := []end{{fileSize(t, path), executed(t, p.source)}}
	for _, statement := range statements {
		set := p.execute(t, statement)
		ends = append(ends, end{fileSize(t, path), set})
	}
	scanTruncations(t, path, ends, ScanRelay)
}

func fileSize(t *testing.T, path string) int64 {
	t.Helper()
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	return info.Size()
}
