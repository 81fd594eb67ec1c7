// SPDX-License-Identifier: Apache-2.0

package scheduler

import (
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// Values of information_schema.EVENTS.STATUS. The third one is SLAVESIDE_DISABLED or REPLICA_SIDE_DISABLED, depending
// on the MySQL version.
const (
	statusEnabled  = "ENABLED"
	statusDisabled = "DISABLED"
)

// eventID names an event.
type eventID struct{ schema, name string }

func (id eventID) String() string {
	return identifier.Quote(id.schema) + "." + identifier.Quote(id.name)
}

// event is an event on this server.
type event struct {
	eventID
	status string
	// lastAltered is in Unix seconds. Replication preserves it, so it identifies one version of the event.
	lastAltered int64
	// withdrawn is true if the event belongs to a tenant that the cluster no longer selects.
	withdrawn bool
	// The remaining fields are attributes that ALTER EVENT may take from the session.
	definer, sqlMode, timeZone, characterSet, collation string
}

// record is the state that one version of an event had on a primary.
type record struct {
	eventID
	enabled     bool
	lastAltered int64
	// cluster is the namespace and name of that primary's cluster, and after a space its group of sites, if any.
	cluster string
}

// plan is what the primary must do.
type plan struct {
	enable, disable []event
	store           []record
	remove          []eventID
	// suspend are the enabled events of withdrawn tenants. They get the status of a replicated event and keep their
	// records, so they resume as after a promotion. suspendStored must wait for their records in store.
	suspend, suspendStored []event
	// unrecorded are replicated events whose state on the previous primary is unknown. They do not run.
	unrecorded []eventID
}

// decide compares the events of the primary with their records. now is the server's time, read before the events.
func decide(events []event, records []record, cluster string, now int64) plan {
	var p plan
	recorded, exists := map[eventID]record{}, map[eventID]bool{}
	for _, r := range records {
		recorded[r.eventID] = r
	}
	for _, e := range events {
		exists[e.eventID] = true
		switch r, found := recorded[e.eventID]; {
		case found && r.lastAltered == e.lastAltered:
			p.restore(e, r, cluster)
		case e.status != statusEnabled && e.status != statusDisabled:
			p.unrecorded = append(p.unrecorded, e.eventID)
		default:
			p.record(e, cluster, now)
		}
	}
	for _, r := range records {
		if !exists[r.eventID] {
			p.remove = append(p.remove, r.eventID)
		}
	}
	return p
}

// record handles an event that a user has changed on this server.
func (p *plan) record(e event, cluster string, now int64) {
	switch r := (record{e.eventID, e.status == statusEnabled, e.lastAltered, cluster}); {
	case e.withdrawn && r.enabled: // it does not wait, because an event can alter itself every second
		p.store, p.suspendStored = append(p.store, r), append(p.suspendStored, e)
	// Another change within the same second would look like the same version, so the record waits for the next one.
	case e.lastAltered != now:
		p.store = append(p.store, r)
	}
}

// toggle stops the event of a withdrawn tenant, and starts any other.
func (p *plan) toggle(e event) {
	if e.withdrawn {
		p.suspend = append(p.suspend, e)
	} else {
		p.enable = append(p.enable, e)
	}
}

// restore handles an event that no user has changed since it was recorded. A record of another cluster came with a
// backup. Its event stays disabled, because it might delete the very rows that the copy was made to recover.
func (p *plan) restore(e event, r record, cluster string) {
	own := sameOwner(r.cluster, cluster)
	switch runs := r.enabled && own; {
	case runs && e.status == statusDisabled: // mysqld disables an event whose schedule has ended
		r.enabled = false
		p.store = append(p.store, r)
	case runs && e.withdrawn == (e.status == statusEnabled):
		p.toggle(e)
	case !runs && e.status != statusDisabled:
		p.disable = append(p.disable, e)
	case own && r.cluster != cluster: // the other site needs the group, and this one its name once it leaves the group
		r.cluster = cluster
		p.store = append(p.store, r)
	}
}

// sameOwner reports whether two values of record.cluster name one cluster, or two sites of one group.
func sameOwner(a, b string) bool {
	nameA, groupA, _ := strings.Cut(a, " ")
	nameB, groupB, _ := strings.Cut(b, " ")
	return nameA == nameB || groupA != "" && groupA == groupB
}
