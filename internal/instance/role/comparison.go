// SPDX-License-Identifier: Apache-2.0

package role

import (
	"context"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// compareInterval is how often a connected replica compares itself with its source again, to detect direct writes.
const compareInterval = 8 * time.Second

// compareTimeout bounds that periodic comparison. A failed source does not respond, and an election may be waiting.
const compareTimeout = 300 * time.Millisecond

// quickAsker is an Asker with a short timeout.
type quickAsker struct{ Asker }

// Ask implements Asker.
func (h quickAsker) Ask(ctx context.Context, instance string) (Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, compareTimeout)
	defer cancel()
	return h.Asker.Ask(ctx, instance)
}

// Comparison records whether the source of one order has every local transaction. mysqld checks this only for the
// source's own UUID (HA rule A1). The zero value belongs to no order.
type Comparison struct {
	Epoch  int64
	Source string
	// AreNoOps reports whether none of the errant transactions changed data, in which case they are ignored. known is
	// false until that is determined. If AreNoOps is nil, all errant transactions count.
	AreNoOps func(ctx context.Context, errant gtid.Set) (noOps, known bool)

	tried  time.Time // when the source was last asked
	asked  time.Time // when it last responded; zero if never
	errant gtid.Set
	// missed holds the transactions that the source will never send.
	missed gtid.Set
	answer Answer // the latest reply
}

// Tried returns when the source was last asked, whether or not it responded.
func (c *Comparison) Tried() time.Time { return c.tried }

// Errant returns the local transactions that the source lacks, unless they are all no-ops. known is false until the
// source has responded.
func (c *Comparison) Errant() (errant gtid.Set, known bool) { return c.errant, !c.asked.IsZero() }

// Missed returns the transactions that the source has but will never send to this instance, which then needs a clone.
func (c *Comparison) Missed() gtid.Set { return c.missed }

// Update asks the source. held must be read before the call, so that a transaction in transit is not mistaken for
// errant. If the comparison is impossible, Update returns the reason and keeps the previous result.
func (c *Comparison) Update(ctx context.Context, asker Asker, clusterUID string, held gtid.Set) error {
	c.tried = time.Now()
	a, err := asker.Ask(ctx, c.Source)
	if err != nil {
		return waitf("the source %s is not responding", c.Source)
	}
	switch {
	case a.ClusterUID != clusterUID:
		return waitf("the source %s belongs to another cluster", c.Source)
	case !a.Primary:
		return waitf("the source %s is not primary yet", c.Source)
	case !a.Known:
		return waitf("the source %s cannot report its GTID set", c.Source)
	}
	errant := held.Subtract(a.Held)
	if !errant.IsEmpty() && c.AreNoOps != nil {
		noOps, known := c.AreNoOps(ctx, errant)
		if !known {
			c.tried = time.Time{} // retry at once
			return waitf("checking whether the transactions that %s lacks changed data", c.Source)
		}
		if noOps {
			errant = gtid.Set{}
		}
	}
	c.missed = c.missed.Union(skippedBySource(c.answer, a, held)).Subtract(held)
	c.asked, c.errant, c.answer = time.Now(), errant, a
	return nil
}

// skippedBySource returns the transactions that the source had executed at its previous reply and will never send. The
// source sends in binlog order, and a later transaction has already arrived.
//
// A commit without an XID (ANALYZE, XA COMMIT) is in no Previous_gtids event if the binlog rotates while it waits for
// its acknowledgement. A replica that reconnects at that moment is sent only the new file. Undetected, it would
// permanently lack the rows of an XA transaction and could be promoted.
func skippedBySource(before, now Answer, held gtid.Set) gtid.Set {
	later := held.Intersect(now.Held).Subtract(before.Held)
	// Only the source's own GTIDs prove the order. Others may have been here first, such as that of a local FLUSH.
	if later.WithUUIDPrefix(now.Incarnation).IsEmpty() {
		return gtid.Set{}
	}
	return before.Executed.Intersect(now.Executed).Subtract(held)
}

// refuses reports whether the account is locked on the source. A rejected receiver retries only after a second, and
// clients wait for it after a change of primary.
func (c *Comparison) refuses(account string) bool { return slices.Contains(c.answer.Locked, account) }

func (c *Comparison) due(now time.Time) bool { return now.Sub(c.tried) >= compareInterval }
