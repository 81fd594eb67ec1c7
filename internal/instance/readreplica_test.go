// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestReadReplicaRefusesToAcknowledgeOrLead(t *testing.T) {
	reader, member := Config{Cluster: "c", Instance: naming.ReadReplica("c", 0)}, Config{Cluster: "c", Instance: "c-0"}
	for _, order := range []*wire.RoleOrder{{Role: wire.Role_ROLE_PRIMARY}, {Role: wire.Role_ROLE_REPLICA, Acking: true}} {
		if checkReadReplicaRole(reader, order) == nil || checkReadReplicaRole(member, order) != nil {
			t.Errorf("%v must be refused by a read replica only", order)
		}
	}
	if err := checkReadReplicaRole(reader, &wire.RoleOrder{Role: wire.Role_ROLE_REPLICA}); err != nil {
		t.Errorf("asynchronous replication was refused: %v", err)
	}
	if _, ok := naming.Ordinal("c", reader.Instance); ok {
		t.Errorf("%s has a member ordinal, so a primary could admit it", reader.Instance)
	}
}

func TestReadReplicaYieldsDonorToMemberOnly(t *testing.T) {
	for recipient, want := range map[string]bool{"c-1": true, naming.ReadReplica("c", 1): false, naming.IdentityBackup: false} {
		ended, preempted := make(chan struct{}), false
		in := &inbox{lease: &donorLease{recipient: naming.ReadReplica("c", 0), ended: ended, cancel: func() {
			preempted = true
			close(ended)
		}}}
		if preempt(t.Context(), in, "c", recipient); preempted != want {
			t.Errorf("pre-empted by %s = %t, want %t", recipient, preempted, want)
		}
	}
}
