// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"maps"
	"slices"
	"strings"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// Stalled takes the objects on which the applier fails, and the tables that foreign keys join to them. Their changes
// are omitted from when Stored has seen them unverified until Replaced.
func (r *Results) Stalled(objects, joined []tables.Name, cause string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.generation++
	for _, name := range slices.Concat(objects, joined) {
		if !r.omitted[name] {
			r.omitted[name] = false
		}
		r.void(name)
	}
	for _, name := range objects {
		r.expectRepair(name.String(), cause)
	}
}

// StalledAtDecision takes the XA COMMIT or XA ROLLBACK of a transaction that a client has already ended in the cluster.
// Any table may differ then.
func (r *Results) StalledAtDecision(id binlog.GTID) {
	r.locked(func() {
		if r.decision != id {
			r.decision, r.decisionOmitted = id, false
			r.restart()
		}
	})
}

// Stored takes the verification in the status. A change that was omitted earlier would go unnoticed after a restart.
func (r *Results) Stored(stored *mysqlv1.ImportVerification) {
	if stored == nil || stored.CompletionTime != nil {
		return
	}
	r.locked(func() {
		r.decisionOmitted = r.decisionOmitted || stored.LastTable == ""
		for name, active := range r.omitted {
			r.omitted[name] = active || !isVerified(stored, name.String())
		}
	})
}

// OmitsRows reports whether the feed must omit the row events of a table.
func (r *Results) OmitsRows(table tables.Name) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.omitted[table]
}

// OmitsStatement reports whether the feed must omit a statement. Its other objects are then omitted too; after a
// restart, the statement itself voids their verification.
func (r *Results) OmitsStatement(id binlog.GTID, objects []tables.Name) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.ContainsFunc(objects, func(name tables.Name) bool { return r.omitted[name] }) {
		return r.decisionOmitted && id == r.decision
	}
	for _, name := range objects {
		r.omitted[name] = true
		r.void(name)
	}
	return true
}

// Omitted returns the objects that must be copied again.
func (r *Results) Omitted() (names []tables.Name) {
	r.locked(func() { names = slices.Collect(maps.Keys(r.omitted)) })
	slices.SortFunc(names, func(a, b tables.Name) int { return strings.Compare(a.String(), b.String()) })
	return names
}

// Replaced ends the omission of objects. The feed must still be paused at the point of their copy.
func (r *Results) Replaced(objects []tables.Name) {
	r.locked(func() {
		for _, name := range objects {
			delete(r.omitted, name)
			delete(r.remaining, name)
		}
	})
}
