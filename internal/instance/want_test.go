// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"path/filepath"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/drain"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// An order can arrive while a pass is applying the previous one. With the old account and the new password, the login
// would fail while commits wait for the replica.
func TestReadOrderPairsOrderWithItsPassword(t *testing.T) {
	store, err := marker.Open(filepath.Join(t.TempDir(), "marker"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = store.Close() }()
	if err := store.Update(func(r marker.Record) (marker.Record, error) {
		r.ClusterUID, r.Incarnation, r.Initialized = "u", "i", true
		return r, nil
	}); err != nil {
		t.Fatal(err)
	}
	m := &Manager{cfg: Config{Cluster: "db", Instance: "db-1"}, store: store}
	m.cfg.Routers = &drain.Routers{}
	order := func(acking bool, password string) {
		t.Helper()
		err := m.acceptRole(&wire.RoleOrder{
			Order: &wire.Order{ClusterUid: "u", Epoch: 1, Revision: 1, Primary: "db-0"}, Role: wire.Role_ROLE_REPLICA,
			Source: "db-0", SourceHost: "db-0", SourcePort: 3306, Acking: acking, Password: password,
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	order(false, "catch-up password")
	rec := m.readOrder()
	order(true, "member password")
	if got := m.wantReplica(rec); got.Password != "catch-up password" {
		t.Errorf("wantReplica() = account %s with the password %s", got.Account, got.Password)
	}
	if got := m.wantReplica(m.readOrder()); got.Password != "member password" {
		t.Errorf("in the next pass: account %s with the password %s", got.Account, got.Password)
	}
}

func TestDonorKeepsApplyingWhileItMakesRoom(t *testing.T) {
	for _, started := range []bool{false, true} {
		m := &Manager{cfg: Config{Cluster: "db", Instance: "db-1"}}
		m.inbox.lease = &donorLease{started: started}
		if replica, primary := m.wantReplica(marker.Record{}), m.wantPrimary(marker.Record{}); replica.Donor != started || primary.Donor != started {
			t.Errorf("with started = %t, the loop stops the applier: %t, and the feed: %t", started, replica.Donor, primary.Donor)
		}
	}
}
