// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"strings"
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestShellReachesAReadReplicaAndPromoteDoesNot(t *testing.T) {
	c := healthy()
	name := naming.ReadReplica(c.Name, 0)
	c.Status.Instances, c.Status.ReadReplicas = nil, []mysqlv1.ReadReplicaStatus{{Name: name, Serving: true}}
	for _, args := range [][]string{nil, {name}} {
		got, err := shellOptions{replica: true}.target(c, args)
		if err != nil || got.pod.Name != name || got.account != naming.AccountShellReader {
			t.Errorf("the target for %q is %+v, %v", args, got, err)
		}
	}
	if err := checkRequestable(c, name); err == nil || !strings.Contains(err.Error(), "only to members") {
		t.Errorf("a request for a read replica returns %v", err)
	}
}
