// SPDX-License-Identifier: Apache-2.0

package role

import (
	"context"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
)

// compareInterval is how often an attached replica compares itself with its source again: somebody may have written to it.
const compareInterval = 8 * time.Second

// compareTimeout is how long it waits for the answer then: a source that has died gives none, and an election may be waiting.
const compareTimeout = 300 * time.Millisecond

// quickAsker is an Asker that does not wait for long.
type quickAsker struct{ Asker }

// Ask asks another instance.
func (h quickAsker) Ask(ctx context.Context, instance string) (Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, compareTimeout)
	defer cancel()
	return h.Asker.Ask(ctx, instance)
}

// Comparison is what an instance knows of the source of one order: whether it has all that is here. The server makes this
// check for its own UUID only (A1). Its zero value belongs to no order.
type Comparison struct {
	Epoch  int64
	Source string
	// AreNoOps tells whether none of the transactions that the source lacks has changed data; known is false until that is found out.
	// They count for nothing then. Nil: whatever the source lacks counts.
	AreNoOps func(ctx context.Context, errant gtid.Set) (noOps, known bool)

	tried  time.Time // when the source was asked last
	asked  time.Time // when it answered last; zero: never
	errant gtid.Set
	// missed is what the source will never send.
	missed gtid.Set
	answer Answer // the last one
}

// Tried is when the source was asked last, whether or not it answered.
func (c *Comparison) Tried() time.Time { return c.tried }

// Errant returns what is here and the source lacks, unless it is harmless; known is false until the source has answered.
func (c *Comparison) Errant() (errant gtid.Set, known bool) { return c.errant, !c.asked.IsZero() }

// Missed returns what the source has and will never send to this instance, so that only a clone helps.
func (c *Comparison) Missed() gtid.Set { return c.missed }

// Update asks the source. held was read before, so that nothing which is on its way is taken for errant. The error tells why
// the source cannot be compared with, and leaves what was known.
func (c *Comparison) Update(ctx context.Context, asker Asker, clusterUID string, held gtid.Set) error {
	c.tried = time.Now()
	a, err := asker.Ask(ctx, c.Source)
	if err != nil {
		return waitf("the source %s does not answer", c.Source)
	}
	switch {
	case a.ClusterUID != clusterUID:
		return waitf("the source %s belongs to another cluster", c.Source)
	case !a.Primary:
		return waitf("the source %s is not primary yet", c.Source)
	case !a.Known:
		return waitf("the source %s cannot tell its set", c.Source)
	}
	errant := held.Subtract(a.Held)
	if !errant.IsEmpty() && c.AreNoOps != nil {
		noOps, known := c.AreNoOps(ctx, errant)
		if !known {
			c.tried = time.Time{} // soon
			return waitf("looking whether what %s lacks has changed data", c.Source)
		}
		if noOps {
			errant = gtid.Set{}
		}
	}
	c.missed = c.missed.Union(skippedBySource(c.answer, a, held)).Subtract(held)
	c.asked, c.errant, c.answer = time.Now(), errant, a
	return nil
}

// skippedBySource returns what a source had executed when it answered before, and will never send: it sends in the order of its binlog, and something has come that it wrote
// after that. A commit without an XID (ANALYZE, XA COMMIT) is in no Previous_gtids when the binlog is rotated while it waits for its acknowledgement, and a replica that
// connects anew just then is sent only what is in the new file. It lacked the rows of an XA transaction for good, and might have led.
func skippedBySource(before, now Answer, held gtid.Set) gtid.Set {
	later := held.Intersect(now.Held).Subtract(before.Held)
	if later.WithUUIDPrefix(now.Incarnation).IsEmpty() { // what others have numbered may have come here first, such as a FLUSH on this replica
		return gtid.Set{}
	}
	return before.Executed.Intersect(now.Executed).Subtract(held)
}

// refuses tells that the source does not let an account in. A receiver that is refused tries again only after a second, and clients
// wait for it when the primary was changed.
func (c *Comparison) refuses(account string) bool { return slices.Contains(c.answer.Locked, account) }

func (c *Comparison) due(now time.Time) bool { return now.Sub(c.tried) >= compareInterval }
