// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// client writes repeatedly. An acknowledged commit is recorded in the ledger; a commit whose connection broke has an
// unknown outcome.
type client struct {
	w *World
	// every is the mean time between writes. One write in aclOneIn is an account-management statement.
	every    time.Duration
	aclOneIn int

	server  *server // the server it is connected to
	waiting int32   // the transaction it waits for, or -1
	since   time.Duration
	took    time.Duration // latency of the last acknowledged write
}

// clientTimeout is how long a client waits for a response before it disconnects.
const clientTimeout = 8 * time.Second

// Write starts a client that writes at about the given interval. One write in accounts is an account-management
// statement; 0 means none.
func (w *World) Write(every time.Duration, accounts int) {
	c := &client{w: w, every: every, aclOneIn: accounts, waiting: -1}
	w.clients = append(w.clients, c)
	c.scheduleWrite()
}

// Commit writes once to the primary, if it accepts clients.
func (w *World) Commit() { w.commit(w.find(w.HA.Primary), 0) }

// commit writes once to an instance, even if it is not the primary: a client may still be connected to it.
func (w *World) commit(to *Instance, accounts int) {
	c := &client{w: w, waiting: -1, aclOneIn: accounts}
	w.clients = append(w.clients, c)
	if to != nil && to.server != nil && to.server.open {
		c.server = to.server
		c.tryWrite()
	}
}

// Acked returns the transactions that were acknowledged to clients.
func (w *World) Acked() gtid.Set { return w.set(nil, w.ledger.answered) }

// Counts returns the event counts so far.
func (w *World) Counts() Counts { return w.counts }

func (c *client) scheduleWrite() {
	c.w.after(c.w.between(c.every/2, c.every*3/2), func() {
		if c.every > 0 {
			c.w.writeOutside()
			c.w.checkClosed()
			c.tryWrite()
			c.scheduleWrite()
		}
	})
}

func (c *client) tryWrite() {
	if c.waiting >= 0 && c.w.now-c.since < clientTimeout {
		return
	}
	if c.server == nil || c.waiting >= 0 || !c.server.open {
		c.connect()
	}
	if s := c.server; s != nil && s.acceptsWrites() {
		c.w.checkWritable(s)
		c.since = c.w.now
		c.waiting = int32(len(c.w.written))
		s.write(c, c.aclOneIn == 1 || c.aclOneIn > 0 && c.w.oneIn(c.aclOneIn))
	}
}

// connect models the Service, which routes to the primary of record or, for a while, to a former primary.
func (c *client) connect() {
	c.server, c.waiting = nil, -1
	to := c.w.find(c.w.HA.Primary)
	if all := c.w.allInstances(); c.w.oneIn(4) {
		to = all[c.w.rng.IntN(len(all))]
	}
	if to != nil && to.server != nil && to.server.open && !to.server.loginsBlocked() {
		c.server = to.server
	}
}

// wrote records a transaction. Its index serves as its payload.
func (w *World) wrote(t transaction) int32 {
	w.checkNumber(t)
	w.written = append(w.written, t)
	return int32(len(w.written) - 1)
}

// committed makes a transaction visible and acknowledges it to its client, if that is still waiting.
func (w *World) committed(s *server, t int32) {
	w.ledger.show(w.written[t])
	c := w.written[t].client
	if c == nil || c.waiting != t {
		return
	}
	c.waiting, c.took = -1, max(1, w.now-c.since)
	w.acknowledged(s, w.written[t])
}

// disconnected breaks the connections to a server.
func (w *World) disconnected(s *server) {
	for _, c := range w.clients {
		if c.server == s {
			if c.waiting >= 0 {
				w.counts.Unknown++
			}
			c.server, c.waiting = nil, -1
		}
	}
}
