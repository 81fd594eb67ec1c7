// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// gtidHistory is what a primary's server had executed when it was looked at last.
type gtidHistory struct {
	server *mysqld.Server
	last   mysql.Status
}

// rewritten says what a person has done to the GTIDs of a primary since; empty: nothing. Loading a dump does it: the transactions that the dump
// names are nowhere in a binlog, and so no replica gets them. Nothing said so until a replica restarted, and writes hung.
func (h *gtidHistory) rewritten(server *mysqld.Server, role wire.Role, now mysql.Status) string {
	before := h.last
	same := h.server == server && role == wire.Role_ROLE_PRIMARY
	h.server, h.last = server, now
	switch {
	case !same:
		return ""
	case !now.Executed.Contains(before.Executed):
		return "somebody has run RESET BINARY LOGS AND GTIDS here: the instance does not know any more what it has, and another one leads if there is one"
	}
	// It may have executed and purged some of its own since; others come to a primary in no other way.
	if set := now.Purged.Subtract(before.Executed).Without(now.ServerUUID); !set.IsEmpty() {
		return fmt.Sprintf("somebody has set GTID_PURGED here, as a dump does: no replica will get %s, and each is cloned anew", set)
	}
	return ""
}
