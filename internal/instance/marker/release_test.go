// SPDX-License-Identifier: Apache-2.0

package marker

import (
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/testing/golden"
)

// During an upgrade, the operator and the instances run different releases. The orders of every release must be
// accepted and stored with the same meaning.
func TestOrdersOfEveryReleaseAreStoredUnchanged(t *testing.T) {
	releases, err := filepath.Glob("../wire/testdata/*")
	if err != nil {
		t.Fatal(err)
	}
	if len(releases) == 0 {
		t.Fatal("there are no messages of any release")
	}
	for _, dir := range releases {
		for instance, c := range map[string]struct{ incarnation, order, snapshot string }{
			"db-0": {"i-0", "role-primary", "snapshot-primary"},
			"db-1": {"i-1", "role-replica", "snapshot-replica"},
		} {
			t.Run(filepath.Base(dir)+" "+c.order, func(t *testing.T) {
				var order wire.RoleOrder
				var snapshot wire.Snapshot
				read(t, filepath.Join(dir, c.order), &order)
				read(t, filepath.Join(dir, c.snapshot), &snapshot)
				stored := Record{ClusterUID: "uid", Incarnation: c.incarnation, Initialized: true}
				if err := CheckRole(&order, instance); err != nil {
					t.Error(err)
				}
				if err := AcceptRole(stored, &order); err != nil {
					t.Error(err)
				}
				if diff := cmp.Diff(snapshot.GetMarker(), stored.WithRole(&order).Wire(""), protocmp.Transform()); diff != "" {
					t.Errorf("the stored marker changed (-then +now):\n%s", diff)
				}
			})
		}
	}
}

func read(t *testing.T, name string, into proto.Message) {
	t.Helper()
	if err := proto.Unmarshal(golden.Hex(t, name+".golden.hex"), into); err != nil {
		t.Fatal(err)
	}
}
