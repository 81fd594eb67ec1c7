// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// gtidHistory holds the primary's status from the previous pass.
type gtidHistory struct {
	server *mysqld.Server
	last   mysql.Status
}

// rewritten describes how a user has changed the primary's GTID sets since the last call, or returns "". Importing a
// logical dump does this: its GTIDs are in no binlog, so no replica receives them. Without this check the problem would
// only appear when a replica restarts and writes hang.
func (h *gtidHistory) rewritten(server *mysqld.Server, role wire.Role, now mysql.Status) string {
	before := h.last
	same := h.server == server && role == wire.Role_ROLE_PRIMARY
	h.server, h.last = server, now
	switch {
	case !same:
		return ""
	case !now.Executed.Contains(before.Executed):
		return "RESET BINARY LOGS AND GTIDS was run on the primary: its GTID set no longer describes its data, and another instance takes over if there is one"
	}
	// The primary may have executed and purged its own GTIDs meanwhile. Those of other servers can only have been set.
	if set := now.Purged.Subtract(before.Executed).Without(now.ServerUUID); !set.IsEmpty() {
		return fmt.Sprintf("GTID_PURGED was set on the primary, for example by importing a dump: no replica will receive %s, so all replicas will be re-cloned", set)
	}
	return ""
}
