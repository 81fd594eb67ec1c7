// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// maxSamples bounds the memory for a cluster that is far behind.
const maxSamples = 1024

// lagMeter finds the latest time at which the source had nothing that the cluster lacks now. Unlike
// Seconds_Behind_Source, it includes what has not been received, and does not depend on the source's clock.
type lagMeter struct {
	// pending are the states of the source that the cluster has not reached, oldest first.
	pending []sample
	// reached is zero until the cluster has reached a state.
	reached time.Time
}

type sample struct {
	at       time.Time
	position binlog.Position
	// set is nil until the feed has numbered the transactions before the position.
	set *gtid.Set
}

func (m *lagMeter) add(s sample) {
	if len(m.pending) == maxSamples {
		odd := true
		m.pending = slices.DeleteFunc(m.pending, func(sample) bool {
			odd = !odd
			return odd
		})
	}
	m.pending = append(m.pending, s)
}

func (m *lagMeter) advance(status feed.Status, applied gtid.Set) {
	for i := range m.pending {
		if s := &m.pending[i]; s.set == nil && status.Read.Compare(s.position) >= 0 {
			s.set = &status.Sent
		}
	}
	for i, s := range slices.Backward(m.pending) {
		if s.set != nil && applied.Contains(*s.set) {
			m.reached, m.pending = s.at, m.pending[i+1:]
			return
		}
	}
}

// seconds returns nil if the lag is unknown. Before a state has been reached, only a large lower bound is returned, so
// that a cluster that is far behind never looks current.
func (m *lagMeter) seconds(now time.Time) *int64 {
	since := m.reached
	if since.IsZero() {
		if len(m.pending) == 0 || now.Sub(m.pending[0].at) < time.Minute {
			return nil
		}
		since = m.pending[0].at
	}
	return new(int64(now.Sub(since).Seconds()))
}
