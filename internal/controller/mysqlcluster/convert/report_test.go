// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/testing/golden"
)

// During an upgrade the operator and the instances run different releases.
func TestSnapshotsOfEveryReleaseAreUnderstood(t *testing.T) {
	files, err := filepath.Glob("../../../instance/wire/testdata/*/snapshot-primary.golden.hex")
	if err != nil {
		t.Fatal(err)
	}
	if len(files) == 0 {
		t.Fatal("there are no messages of any release")
	}
	const uuid = "0a0a0a0a-0a0a-0a0a-0a0a-0a0a00000000"
	members := []planner.Member{{Name: "db-0", Incarnation: "i-0"}, {Name: "db-1", Incarnation: "i-1"}}
	want := planner.Report{
		State: planner.StateRunning, Intact: true, AppliedEpoch: 2, AppliedRevision: 8, Ready: true, Donating: true, BackupLease: true,
		Marker: planner.Of(planner.Marker{
			ClusterUID: "uid", Incarnation: "i-0", Epoch: 2, Revision: 8, Primary: "db-0", Role: planner.RolePrimary,
			InSync: members, MinInSync: 2, Members: members, WaitFor: 1, Open: true, Initialized: true,
		}),
		GTID: planner.Of(planner.GTIDs{
			Executed: gtid.MustParse(uuid + ":1-7"), Owned: gtid.MustParse(uuid + ":8"), Purged: gtid.MustParse(uuid + ":1-2"),
		}),
		Server: planner.Of(planner.Server{
			StartID: "s-0", ServerUUID: uuid, SourceEnabled: true, WaitFor: 1, WaitSessions: 1, Open: true,
			Barrier: gtid.MustParse(uuid + ":1-6"), ConnectedReplicas: []string{"db-1"}, Lag: planner.Of(time.Duration(0)),
		}),
	}
	facts := cmp.AllowUnexported(planner.Known[planner.Marker]{}, planner.Known[planner.GTIDs]{}, planner.Known[planner.Server]{},
		planner.Known[gtid.Set]{}, planner.Known[time.Duration]{}, planner.Known[planner.PeerStatus]{})
	for _, file := range files {
		var snapshot wire.Snapshot
		if err := proto.Unmarshal(golden.Hex(t, file), &snapshot); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, Report(&snapshot), facts); diff != "" {
			t.Errorf("%s is understood otherwise (-want +got):\n%s", file, diff)
		}
	}
}

// A field that is not converted changes decisions silently. Without UpFor, for example, a restarted primary would drop
// members that are about to reconnect.
func TestEveryServerFieldIsConverted(t *testing.T) {
	got, _ := toServer("c-0", &wire.Server{
		StartId: "s", UpMilliseconds: 1, ServerUuid: "u", SourceEnabled: true, WaitFor: 1, WaitSessions: 1, Open: true,
		Barrier: "00000000-0000-0000-0000-000000000001:1", ReplicaEnabled: true, ReplicaStatus: true,
		Receiver: wire.ReceiverState_RECEIVER_STATE_CONNECTED, ApplierRunning: true, ApplierError: "a", ReceiverError: "r",
		NeedsClone: true, DumpAccounts: []string{naming.AccountReplication(1)}, ReceiverDownMilliseconds: 1, ReceiverIsNew: true,
		OldestWaitMilliseconds: 1, Closed: true, LoadingBufferPool: true, Hearsay: &wire.Hearsay{BarrierHeld: true},
	}).Get()
	for value, i := reflect.ValueOf(got), 0; i < value.NumField(); i++ {
		if value.Field(i).IsZero() {
			t.Errorf("%s is not filled", value.Type().Field(i).Name)
		}
	}
}

func TestUnparsableGTIDsAreUnknown(t *testing.T) {
	if _, known := toGTIDs(&wire.GTIDs{Executed: "nonsense"}); known {
		t.Error("a set that cannot be read is known: the instance would count as one that has nothing")
	}
	if got, known := toGTIDs(&wire.GTIDs{}); !known || !got.Executed.IsEmpty() {
		t.Error("an empty set that was reported is not known")
	}
	if _, known := toGTIDs(nil); known {
		t.Error("a set that was not reported is known")
	}
}

func TestUnknownStateMatchesNothing(t *testing.T) {
	if got := State(wire.State(99)); got != "" {
		t.Errorf("an unknown state became %q", got)
	}
	for number, name := range wire.State_name {
		if got := State(wire.State(number)); got == "" && number != 0 {
			t.Errorf("%s is not mapped", name)
		}
	}
}

func TestConnectedReplicasAreNamedByTheirAccounts(t *testing.T) {
	got := toConnectedReplicas("my-db-0", []string{"keelson_catchup", naming.AccountReplication(10), naming.AccountReplication(2), "keelson_repl_02"})
	if diff := cmp.Diff([]string{"my-db-10", "my-db-2"}, got); diff != "" {
		t.Errorf("toConnectedReplicas() mismatch (-want +got):\n%s", diff)
	}
}
