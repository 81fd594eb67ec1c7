// SPDX-License-Identifier: Apache-2.0

package wire_test

import (
	"google.golang.org/protobuf/proto"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

const (
	uuid0 = "0a0a0a0a-0a0a-0a0a-0a0a-0a0a00000000"
	uuid1 = "0b0b0b0b-0b0b-0b0b-0b0b-0b0b00000001"
)

// examples returns the messages of a small cluster, by name. Never change a name: the golden files of earlier releases
// are looked up by it.
func examples() map[string]proto.Message {
	return map[string]proto.Message{
		"initialize": &wire.InitializeOrder{Order: order(0, ""), Database: "app", Owner: "app"},
		"initialize-restore": &wire.InitializeOrder{
			Order: order(0, ""), Restore: &wire.RestoreSource{Host: "10.0.0.7", Port: 3306, GtidSet: uuid0 + ":1-8", DataBytes: 1 << 30},
		},
		"staged": &wire.InitializeOrder{Order: order(0, ""), Restore: &wire.RestoreSource{Staged: true, GtidSet: uuid0 + ":1-8"}},
		"clone": &wire.CloneOrder{
			Order: order(7, "db-0"), Donor: "db-0", DonorHost: "db-0.db", DonorPort: 3306, Reprovision: "old", Discarded: uuid0 + ":8",
		},
		"role-primary": primary(),
		"role-replica": replica(),
		"role-fenced":  &wire.RoleOrder{Order: order(9, "db-0"), Role: wire.Role_ROLE_FENCED},
		"role-follow": &wire.RoleOrder{
			Order: &wire.Order{ClusterUid: "uid", Epoch: 2, Revision: 11, Primary: "db-0", Following: true, SiteGroup: "orders"},
			Role:  wire.Role_ROLE_PRIMARY, Members: members("")[:1], Feed: "db-feed:3306",
		},
		"snapshot-following": &wire.Snapshot{
			Instance: "db-0", State: wire.State_STATE_RUNNING,
			Marker: &wire.Marker{Epoch: 2, Revision: 11, Role: wire.Role_ROLE_PRIMARY, Following: true, Feed: "db-feed:3306", SiteGroup: "orders"},
			Server: &wire.Server{Open: true, ReadOnly: true, Feed: &wire.Feed{
				Receiver: wire.ReceiverState_RECEIVER_STATE_CONNECTING, ReceiverError: "refused", ApplierError: "duplicate key",
			}},
		},
		"role-drain":      &wire.RoleOrder{Order: order(10, "db-0"), Role: wire.Role_ROLE_PRIMARY, Members: members("")[:1], Drain: true},
		"version":         &wire.VersionOrder{Order: order(12, "db-0"), Incarnation: "i-1", Version: "8.4.2", Discard: true},
		"preflight-reply": &wire.PreflightReply{NativeAccounts: []string{"'old'@'%'"}, PreparedXa: true},
		"logins":          &wire.LoginsRequest{InitConnect: "SET NAMES utf8mb4"},
		"logins-reply": &wire.LoginsReply{InitConnectError: "a", Accounts: []*wire.LoginAccount{{
			Name: "'a'@'%'", Plugin: "b", Locked: true, PasswordAgeSeconds: 1, Cipher: "c", PatternGrant: true, Proxy: true, OnlyRoles: true,
		}}},
		"calls":          &wire.CallsRequest{Functions: []string{"md5"}},
		"new-receiver":   &wire.Server{Receiver: wire.ReceiverState_RECEIVER_STATE_CONNECTED, ReceiverIsNew: true},
		"cascades-reply": &wire.CallsReply{Cascades: []*wire.TableName{{Schema: "a", Name: "b"}}},
		"calls-reply":    &wire.CallsReply{Pending: true, Calls: []*wire.Call{{Kind: "view", Schema: "a", Name: "b"}}},
		"open":           &wire.OpenRequest{Tables: []*wire.TableName{{Schema: "a", Name: "b"}}},
		"open-reply": &wire.OpenReply{
			Pending: true, Truncated: true, Components: []string{"c"}, Failures: []*wire.OpenFailure{{Table: &wire.TableName{Name: "b"}, Error: "d"}},
		},
		"marker-version":   &wire.Marker{Series: "8.4", Version: "8.4.2"},
		"user-reply":       &wire.UserReply{Changes: []string{"a"}, Failures: []string{"b"}, Rotation: "c", PasswordPending: true, HasOldPassword: true, GtidExecuted: uuid0 + ":1-8"},
		"user":             userRequest(),
		"database":         &wire.DatabaseRequest{Term: userRequest().GetTerm(), Name: "shop", CharacterSet: "utf8mb4", Collation: "utf8mb4_bin"},
		"database-reply":   &wire.DatabaseReply{Changes: []string{"a"}, CharacterSet: "utf8mb4", Collation: "utf8mb4_bin"},
		"rewind":           &wire.RewindOrder{Order: order(11, "db-1"), Discard: uuid0 + ":8"},
		"reply":            &wire.OrderReply{Snapshot: &wire.Snapshot{Instance: "db-1", State: wire.State_STATE_EMPTY, Sequence: 1}},
		"snapshot-primary": snapshotOfPrimary(),
		"snapshot-replica": snapshotOfReplica(),
		"snapshot-cloning": &wire.Snapshot{
			Instance: "db-2", State: wire.State_STATE_CLONING, ManagerId: "m-2", BootId: "b-2", Sequence: 3,
			Clone: &wire.CloneProgress{Donor: "db-1", Stage: "FILE COPY", Bytes: 1 << 30, Estimate: 1 << 31},
		},
		"snapshot-offline": &wire.Snapshot{
			Instance: "db-0", State: wire.State_STATE_OFFLINE, Why: "waiting for the operator", Offline: true,
			Gtid: &wire.GTIDs{Executed: uuid0 + ":1-8"}, Marker: markerOfPrimary(), StopRequested: true,
		},
		"snapshot-errant": &wire.Snapshot{
			Instance: "db-0", State: wire.State_STATE_OFFLINE, Offline: true, Gtid: &wire.GTIDs{Executed: uuid0 + ":1-8"},
			Marker: markerOfReplica(), Errant: new(uuid0 + ":8"), CannotRewind: "it is not the end of the binlog", DownMilliseconds: 900, OutOfMemoryAt: 1767225600,
		},
		"snapshot-crashed": &wire.Snapshot{
			Instance: "db-0", State: wire.State_STATE_DOWN, Why: "mysqld exited and will be restarted", MysqldExits: 3,
		},
		"snapshot-closed": &wire.Snapshot{
			Instance: "db-0", State: wire.State_STATE_RUNNING, Marker: &wire.Marker{Epoch: 2, Revision: 10, Role: wire.Role_ROLE_PRIMARY, Drain: true, Series: "9.7"},
			Server: &wire.Server{SuperReadOnly: true, Closed: true}, Errant: new(""),
		},
		"snapshot-in-doubt": &wire.Snapshot{
			Instance: "db-1", State: wire.State_STATE_OFFLINE, Marker: &wire.Marker{Epoch: 2, Revision: 10, Role: wire.Role_ROLE_REPLICA, Doubt: true, Hollow: true},
		},
		"snapshot-hung": &wire.Snapshot{
			Instance: "db-0", State: wire.State_STATE_RUNNING, Server: &wire.Server{
				WaitSessions: 1, OldestWaitMilliseconds: 4000, UpMilliseconds: 10000, Hearsay: &wire.Hearsay{Lacking: []string{"db-2"}, BarrierHeld: true},
			},
			Hang: &wire.Hang{Kind: wire.HangKind_HANG_KIND_COMMIT, Milliseconds: 4000, Why: "nobody can log in"},
		},
		"snapshot-drift": &wire.Snapshot{
			Instance: "db-0", State: wire.State_STATE_RUNNING,
			Drift: &wire.Drift{RevertedAtMilliseconds: 1767225600000, Variables: []string{`wait_timeout from "1" to "60"`}},
		},
		"snapshot-certificate": &wire.Snapshot{
			Instance: "db-0", ServerCertificate: &wire.ServerCertificate{Revision: "0a1b", Fingerprint: "2c3d", Refusal: "key too small"},
		},
		"answer-certificate": &wire.AskReply{Instance: "db-0", ServerFingerprint: "2c3d", ServerAnchors: []byte("PEM")},
		"snapshot-full": &wire.Snapshot{
			Instance: "db-0", State: wire.State_STATE_RUNNING, Volume: &wire.Volume{SizeBytes: 10 << 30, UsedBytes: 10 << 30, Slow: true},
			Hang: &wire.Hang{Kind: wire.HangKind_HANG_KIND_DISK, Milliseconds: 3000, Why: "the volume takes no writes: no space left on device", Full: true},
		},
		"snapshot-behind": &wire.Snapshot{
			Instance: "db-1", Server: &wire.Server{LoadingBufferPool: true}, MaxCatchUpMilliseconds: new(int64(2000)),
			DonorSpaceLow: true, UpgradeFailed: true,
			CatchUp: &wire.CatchUp{Milliseconds: 9000, Rate: 250, StalledMilliseconds: 200, EarlierMilliseconds: 8000, Cause: "applies many transactions on `a`.`b`"},
		},
		"lenient":           &wire.Snapshot{Instance: "db-1", LenientBound: new(true)},
		"set-lenient-bound": &wire.SetBoundRequest{Milliseconds: 5000, Lenient: true},
		"recovering":        &wire.Snapshot{Instance: "db-1", State: wire.State_STATE_STARTING, Advancing: true},
		"refused":           &wire.Snapshot{Instance: "db-1", State: wire.State_STATE_EMPTY, CloneLacksMemory: true},
		"verification": &wire.Snapshot{Verification: &wire.VerificationReport{
			Order: "a1", Epoch: 3, Answered: "request", Incomplete: "db-1 lags", Percent: new(int32(40)),
			Replicas: []*wire.ReplicaVerification{{
				Instance: &wire.Member{Name: "db-1"}, PassedAt: 2000, CleanAt: 1000, Differences: []string{"table `d`.`t`: other rows"},
				Obstacle: "it differs again after a repair", Unsettled: "table `d`.`u`: not compared", Waiting: "it lags",
			}},
		}},
		"only-copy":  &wire.Snapshot{Instance: "db-1", OnlyCopy: "it has the only copy of transactions"},
		"numbered":   &wire.Snapshot{Instance: "db-0", Numbered: uuid0 + ":7"},
		"room":       &wire.AskReply{Instance: "db-1", TemporaryRoomBytes: 1 << 30},
		"behind":     &wire.AskReply{Instance: "db-1", CatchUp: &wire.CatchUp{Milliseconds: 9000, Rate: 1000, ApplierStopped: true}},
		"suspect":    &wire.SuspectRequest{StatementBytes: 15 << 20},
		"blocked":    &wire.Snapshot{Instance: "db-1", CatchUp: &wire.CatchUp{Blocked: true}},
		"long-write": &wire.Snapshot{Instance: "db-0", LongWrite: &wire.LongWrite{RunningMilliseconds: 3000, EndedMilliseconds: 9000, Executed: uuid0 + ":1-7"}},
		"set-bound":  &wire.SetBoundRequest{Milliseconds: 2000},
		"ask":        &wire.AskRequest{Instance: "db-0"},
		"ask-reply":  &wire.AskReply{Instance: "db-1", Marker: markerOfReplica(), Gtid: &wire.GTIDs{Executed: uuid0 + ":1-7"}, SourceUuid: uuid0, Locked: []string{"keelson_repl_2"}},
		"stopping":   &wire.AskReply{Instance: "db-1", StopRequested: true},
		"syncing":    &wire.AskReply{Instance: "db-1", WritingRelayLog: true},
		"lend":       &wire.LendCloneRequest{Recipient: "db-2"},
		"lend-small": &wire.LendCloneRequest{Recipient: "db-2", MemoryLimitBytes: 1 << 30},
		"lend-dump":  &wire.LendCloneRequest{Recipient: "backup", Logical: true},
		"guidance": &wire.Guidance{Route: &wire.Route{
			Writes: wire.Verdict_VERDICT_SERVE, Reads: wire.Verdict_VERDICT_KEEP, Epoch: 2, Primary: "db-1",
			Move: &wire.Move{Id: 1, Step: wire.MoveStep_MOVE_STEP_PREPARE}, Addresses: []string{"10.0.0.1"}, ServerCertificate: []byte("PEM"),
		}},
		"guidance-down":      &wire.Guidance{Route: &wire.Route{Writes: wire.Verdict_VERDICT_DOWN}},
		"find-session":       &wire.FindSessionRequest{Id: 1 << 30},
		"find-session-reply": &wire.FindSessionReply{Id: 7},
		"router-report":      &wire.RouterReport{Finished: &wire.Move{Id: 1, Step: wire.MoveStep_MOVE_STEP_HOLD}},
		"inspect-sessions":   &wire.InspectSessionsRequest{Ids: []uint32{7}},
		"inspect-sessions-reply": &wire.InspectSessionsReply{States: map[uint32]*wire.SessionState{7: {
			Isolation: "READ COMMITTED", Locks: true, TemporaryTables: true, NamedStatements: true, ResourceGroup: true, UserVariables: []string{"x"},
		}}},
		"list-variables-reply": &wire.ListVariablesReply{Global: map[string]string{"autocommit": "1"}},
		"role-successor":       &wire.RoleOrder{Order: order(10, "db-0"), Role: wire.Role_ROLE_PRIMARY, Drain: true, Successor: "db-1"},
		"snapshot-moving":      &wire.Snapshot{Instance: "db-0", MovingSeconds: 3, Server: &wire.Server{DisconnectsSoon: true}},
		"set-reads":            &wire.SetReadsRequest{Selected: true},
		"watch":                &wire.WatchRequest{Standby: true},
		"failover":             &wire.WatchRequest{Failover: &wire.Failover{TimeoutMilliseconds: 3000, Instances: 3}},
		"wants-ping":           &wire.Snapshot{Instance: "db-0", WantsPing: true},
		"ask-marker":           &wire.AskRequest{Instance: "db-0", MarkerOnly: true},
		"lent":                 &wire.LendCloneReply{Ready: true},
		"lent-with":            &wire.LendCloneReply{Ready: true, Settings: map[string]string{"collation_server": "utf8mb4_unicode_ci"}},
		"empty":                &wire.CommitEmptyRequest{ClusterUid: "uid-1", Gtid: uuid0 + ":8"},
	}
}

func order(revision int64, primary string) *wire.Order {
	return &wire.Order{ClusterUid: "uid", Epoch: 2, Revision: revision, Primary: primary, Addresses: map[string]string{"db-1": "10.0.0.2"}}
}

func members(password string) []*wire.Member {
	return []*wire.Member{{Name: "db-0", Incarnation: "i-0"}, {Name: "db-1", Incarnation: "i-1", Password: password}}
}

func primary() *wire.RoleOrder {
	return &wire.RoleOrder{
		Order: order(8, "db-0"), Role: wire.Role_ROLE_PRIMARY, InSync: members(""), MinInSync: 2,
		Members: members("secret"), WaitFor: 1, Open: true, Replaces: members("")[:1], ReplacesWaitFor: 2,
	}
}

func replica() *wire.RoleOrder {
	return &wire.RoleOrder{
		Order: order(8, "db-0"), Role: wire.Role_ROLE_REPLICA, InSync: members(""), MinInSync: 2,
		Source: "db-0", SourceHost: "db-0.db", SourcePort: 3306, Acking: true, Password: "secret",
	}
}

// markerOfPrimary is what db-0 has stored after role-primary.
func markerOfPrimary() *wire.Marker {
	return &wire.Marker{
		ClusterUid: "uid", Incarnation: "i-0", Epoch: 2, Revision: 8, Primary: "db-0", Role: wire.Role_ROLE_PRIMARY,
		InSync: members(""), MinInSync: 2, Members: members(""), WaitFor: 1, Open: true, Initialized: true,
	}
}

// markerOfReplica is what db-1 has stored after role-replica.
func markerOfReplica() *wire.Marker {
	return &wire.Marker{
		ClusterUid: "uid", Incarnation: "i-1", Epoch: 2, Revision: 8, Primary: "db-0", Role: wire.Role_ROLE_REPLICA,
		InSync: members(""), MinInSync: 2, Acking: true, Source: "db-0", Initialized: true,
	}
}

func snapshotOfPrimary() *wire.Snapshot {
	return &wire.Snapshot{
		Instance: "db-0", State: wire.State_STATE_RUNNING, ManagerId: "m-0", BootId: "b-0", ManagerVersion: "0.1.0", MysqlVersion: "9.7.4",
		Marker: markerOfPrimary(), Intact: true, AppliedEpoch: 2, AppliedRevision: 8, Ready: true, Lending: true, BackupLease: true, Sequence: 42,
		Gtid: &wire.GTIDs{Executed: uuid0 + ":1-7", Owned: uuid0 + ":8", Purged: uuid0 + ":1-2"},
		Server: &wire.Server{
			StartId: "s-0", ServerUuid: uuid0, ServerId: 10, SourceEnabled: true, SourceStatus: true, WaitFor: 1, Clients: 1,
			WaitSessions: 1, DumpAccounts: []string{"keelson_repl_1"}, Open: true, Barrier: uuid0 + ":1-6",
		},
	}
}

func snapshotOfReplica() *wire.Snapshot {
	return &wire.Snapshot{
		Instance: "db-1", State: wire.State_STATE_RUNNING, Why: "the receiver is not connected", ManagerId: "m-1", BootId: "b-1",
		ManagerVersion: "0.1.0", MysqlVersion: "9.7.4", Marker: markerOfReplica(), Intact: true, Sequence: 41,
		Gtid: &wire.GTIDs{Executed: uuid0 + ":1-6," + uuid1 + ":blue:1", Received: uuid0 + ":3-7"},
		Server: &wire.Server{
			StartId: "s-1", ServerUuid: uuid1, ServerId: 11, ReadOnly: true, SuperReadOnly: true, OfflineMode: true,
			ReplicaEnabled: true, ReplicaStatus: true, SourceHost: "db-0.db", Receiver: wire.ReceiverState_RECEIVER_STATE_CONNECTING,
			ApplierRunning: true, ReceiverError: "cannot connect", ApplierError: "cannot apply", NeedsClone: true, LagMilliseconds: -1,
			ReceiverDownMilliseconds: 1500,
		},
	}
}

func userRequest() *wire.UserRequest {
	return &wire.UserRequest{
		Term: &wire.PrimaryTerm{ClusterUid: "c-1", Epoch: 2}, Name: "shop", Host: "%", MaxConnections: 5,
		Grants:   []*wire.UserGrant{{Privileges: []string{"SELECT"}, Database: "shop", Table: "orders"}},
		Password: []byte("new"), PublishedPassword: []byte("old"), InGracePeriod: true,
	}
}
