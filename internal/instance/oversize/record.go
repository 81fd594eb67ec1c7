// SPDX-License-Identifier: Apache-2.0

package oversize

import (
	"cmp"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

const (
	// suspicionTime is how long a suspicion lasts unless it is repeated. Its withdrawal may get lost.
	suspicionTime = 30 * time.Second
	// banTime is how long statements are refused after the kill, and after the last refusal.
	banTime = time.Hour
)

// suspect returns the record after a report of a statement's size, or of 0 for none. A replica that is not connected
// could not tell whether its primary is killed.
func suspect(r mysqld.Oversize, bytes int64, s *wire.Snapshot, now time.Time) mysqld.Oversize {
	r.Suspicion = mysqld.Suspicion{}
	if bytes > 0 && situation(s) != "" {
		r.Suspicion = mysqld.Suspicion{Bytes: bytes, Situation: situation(s), Until: now.Add(suspicionTime)}
	}
	return r
}

// situation returns a text that changes when mysqld exits or loses its source. It is empty while that is so.
func situation(s *wire.Snapshot) string {
	role := s.GetMarker().GetRole()
	if s.GetServer() == nil || role != wire.Role_ROLE_PRIMARY && s.GetServer().GetReceiver() != wire.ReceiverState_RECEIVER_STATE_CONNECTED {
		return ""
	}
	return s.GetServer().GetStartId() + " " + role.String() + " " + s.GetServer().GetSourceHost()
}

// advance turns a suspicion into a ban once the server that ran the statement is gone, and ends what has expired.
// Statements of up to fits bytes are never refused, so a higher memory limit can end a ban.
func advance(r mysqld.Oversize, s *wire.Snapshot, fits int64, now time.Time) mysqld.Oversize {
	switch suspicion := r.Suspicion; {
	case suspicion.Bytes > 0 && suspicion.Situation != situation(s):
		// The size is that of the server's buffer, which is slightly larger than the statement.
		bytes := suspicion.Bytes / 10 * 9
		r = mysqld.Oversize{Ban: mysqld.Ban{Bytes: min(bytes, cmp.Or(r.Ban.Bytes, bytes)), Until: now.Add(banTime)}}
	case now.After(suspicion.Until):
		r.Suspicion = mysqld.Suspicion{}
	}
	if now.After(r.Ban.Until) || r.Ban.Bytes <= fits {
		r.Ban = mysqld.Ban{}
	}
	return r
}
