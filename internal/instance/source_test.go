// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/hosts"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// A replica had tried for long to reach a primary whose node was lost, and was sent to the next one. Its address, which had just come with the order, was
// dropped at the first look, and the replica asked DNS, half of which was on the lost node.
func TestTheNextSourceHasItsOwnTimeToAnswer(t *testing.T) {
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
			t.Errorf("a source that does not answer is still looked for at %s", address)
		}
		if connects("db-1") == "" {
			t.Error("the address of the next source was dropped before it could answer")
		}
		time.Sleep(sourceAddressTimeout - time.Second)
		if err := book.Update(map[string]string{"db-1": "10.0.0.3"}); err != nil {
			t.Fatal(err)
		}
		connects("db-1")
		time.Sleep(time.Second)
		if connects("db-1") == "" {
			t.Error("its pod was made anew, and the new address was dropped before it could answer")
		}
		time.Sleep(sourceAddressTimeout)
		if address := connects("db-1"); address != "" {
			t.Errorf("the next source does not answer either, and is still looked for at %s", address)
		}
	})
}
