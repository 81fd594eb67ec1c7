// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Reason identifies the outcome of a decision. Conditions, events and metrics use the same strings.
type Reason string

// OrderKind is the kind of an order.
type OrderKind string

// The kinds of orders; see internal/instance/wire.
const (
	OrderInitialize OrderKind = "Initialize"
	OrderClone      OrderKind = "Clone"
	OrderSetRole    OrderKind = "SetRole"
	// OrderRewind truncates unacknowledged transactions from the end of the binlog.
	OrderRewind OrderKind = "Rewind"
	// OrderUnblock kills the client sessions whose locks a replica's applier waits for.
	OrderUnblock OrderKind = "Unblock"
)

// Order is a command to one instance. It is sent with the (cluster UID, epoch, revision, primary) of the persisted HA.
// Kind determines which fields are used.
type Order struct {
	Kind     OrderKind
	Instance string

	// Initialize.
	Database, Owner string

	// Clone.
	Donor       string
	Reprovision string // incarnation whose data may be replaced; empty for an empty instance

	// SetRole.
	Role      Role
	InSync    []Member
	MinInSync int
	Members   []Member // primary only
	WaitFor   int      // primary only
	Open      bool     // primary only
	// Drain closes the primary gracefully: waiting commits may finish, and it reports Closed when none is left. Primary
	// only.
	Drain bool
	// Replaces and ReplacesWaitFor are the list and count on which the order is based. Primary only.
	Replaces        []Member
	ReplacesWaitFor int
	Source          string // replica only; empty stops replication
	Acking          bool   // replica only

	// Discard is the set to truncate. Rewind only.
	Discard gtid.Set
}

// Decision is what to persist, which orders to send, and why.
type Decision struct {
	Reason Reason
	// Because is the sorted evidence for the decision. The same View gives the same text.
	Because []string
	// Persist is the HA to write by compare-and-swap; the writer increments Revision. If it is set, there are no orders:
	// the next pass sends them, based on the stored state.
	Persist *HA
	Orders  []Order
	// Refused maps each rejected instance to the reason.
	Refused map[string]string
	// Wait is when to plan again even if nothing changes. Zero means only on a change.
	Wait time.Duration
	// Available and Progressing are the planner's input to the conditions of the same names.
	Available   Known[bool]
	Progressing bool
}
