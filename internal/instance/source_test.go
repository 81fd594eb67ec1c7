// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/hosts"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// After a long attempt to reach a failed primary, the address of the next one must get the full timeout. Dropped at
// once, it would leave the replica dependent on DNS, which may have failed with the same node.
func TestEachSourceAddressGetsFullTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		book, err := hosts.Open(filepath.Join(t.TempDir(), "hosts"), func(peer string) string { return peer + ".svc" })
		if err != nil {
			t.Fatal(err)
		}
		if err := book.Update(map[string]string{"db-0": "10.0.0.1", "db-1": "10.0.0.2"}); err != nil {
			t.Fatal(err)
		}
		m := &Manager{hosts: book}
		connects := func(source string) (address string) {
			host := source + ".svc"
			m.status.Channel.Receiver, m.status.Channel.SourceHost = mysql.ReceiverConnecting, host
			m.forgetSourceAddress(marker.Record{Order: marker.Order{Role: wire.Role_ROLE_REPLICA, Source: source, SourceHost: host}})
			return book.Address(source)
		}
		connects("db-0")
		time.Sleep(sourceAddressTimeout)
		if address := connects("db-0"); address != "" {
			t.Errorf("the unreachable source still has address %s", address)
		}
		if connects("db-1") == "" {
			t.Error("the address of the next source was dropped before its timeout")
		}
		time.Sleep(sourceAddressTimeout - time.Second)
		if err := book.Update(map[string]string{"db-1": "10.0.0.3"}); err != nil {
			t.Fatal(err)
		}
		connects("db-1")
		time.Sleep(time.Second)
		if connects("db-1") == "" {
			t.Error("the address of the recreated pod was dropped before its timeout")
		}
		time.Sleep(sourceAddressTimeout)
		if address := connects("db-1"); address != "" {
			t.Errorf("the next source is unreachable too, but still has address %s", address)
		}
	})
}
