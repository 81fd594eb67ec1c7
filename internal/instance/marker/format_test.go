// SPDX-License-Identifier: Apache-2.0

package marker

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// record020 is a record as release 0.2.0 stores it, with every key set.
const record020 = `{"clusterUID":"u","incarnation":"i","initialized":true,
"order":{"epoch":5,"revision":7,"primary":"db-0","role":2,"inSync":[{"name":"db-0","incarnation":"a"}],"minInSync":2,
"members":[{"name":"db-1","incarnation":"b"}],"waitFor":1,"open":true,"drain":true,
"source":"db-0","sourceHost":"h","sourcePort":3306,"acking":true},
"series":"9.7","base":"b:1","logs":{"file":"binlog.1","executed":"e:1"},"uuids":3,"bootID":"boot",
"doubt":true,"led":true,"tail":true,"begun":true,"promised":"p:1","hollow":"why",
"rewind":{"discard":"d:1","file":"binlog.2","offset":4},"lost":{"gtid":"l:1","name":"n"},"clean":true,"synced":true}`

// A renamed JSON key would read as false on existing volumes and silently disable a data-safety check.
func TestRecordKeepsJSONKeysOfRelease020(t *testing.T) {
	want := Record{
		ClusterUID: "u", Incarnation: "i", Initialized: true,
		Order: Order{
			Epoch: 5, Revision: 7, Primary: "db-0", Role: wire.Role_ROLE_REPLICA, InSync: []Member{{"db-0", "a"}}, MinInSync: 2,
			Members: []Member{{"db-1", "b"}}, WaitFor: 1, Open: true, Drain: true,
			Source: "db-0", SourceHost: "h", SourcePort: 3306, Acking: true,
		},
		Series: "9.7", Base: new("b:1"), Logs: &LogMark{File: "binlog.1", Executed: "e:1"}, UUIDs: 3, BootID: "boot",
		RelayLogSuspect: true, WasPrimary: true, MayHaveTail: true, Starting: true, ReportedRelayGTIDs: "p:1", SkipReason: "why",
		Rewind: &Rewind{Discard: "d:1", File: "binlog.2", Offset: 4}, Lost: Lost{GTID: "l:1", Name: "n"}, Clean: true, Synced: true,
	}
	var got Record
	if err := json.Unmarshal([]byte(record020), &got); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("decoded record (-want +got):\n%s", diff)
	}
	encoded, err := json.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.ReplaceAll(record020, "\n", ""), string(encoded)); diff != "" {
		t.Errorf("encoded record (-want +got):\n%s", diff)
	}
}
