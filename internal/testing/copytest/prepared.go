// SPDX-License-Identifier: Apache-2.0

package copytest

import (
	"database/sql"
	"sync"
	"testing"
	"time"
)

// WhilePrepared runs copySource while the schemas' XA transactions are prepared. They end when it returns, or earlier
// if the product waits for them.
func (b *Batch) WhilePrepared(t *testing.T, copySource func()) {
	t.Helper()
	sessions := make([]*sql.Conn, len(b.Schemas))
	for i, s := range b.Schemas {
		sessions[i] = b.session(t, s, s.Prepare)
	}
	copied := make(chan struct{})
	var decider sync.WaitGroup
	defer decider.Wait()
	defer close(copied)
	decider.Go(func() {
		b.awaitPolling(t, copied)
		for i, s := range b.Schemas {
			b.execute(t, sessions[i], s, s.Decision)
			discard(sessions[i])
		}
	})
	copySource()
}

// awaitPolling returns when a client repeats XA RECOVER. On a slow machine, a timer would end the transactions before
// the copy has begun.
func (b *Batch) awaitPolling(t *testing.T, stop <-chan struct{}) {
	t.Helper()
	count := func() (n int) {
		if err := b.source.QueryRowContext(t.Context(), "SHOW GLOBAL STATUS LIKE 'Com_xa_recover'").Scan(new(string), &n); err != nil {
			t.Error(err)
		}
		return n
	}
	const repeats = 2
	for before := count(); !t.Failed() && count() < before+repeats; {
		select {
		case <-stop:
			return
		case <-time.After(200 * time.Millisecond): //nolint:forbidigo // a real server lives in real time
		}
	}
}
