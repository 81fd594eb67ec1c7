// SPDX-License-Identifier: Apache-2.0

package oversize

import (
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

// suspect returns the record after a report of a statement's size, or of 0 for none. Either shows that the server which
// runs the statement is alive. A replica that is not connected could not tell whether its primary is killed.
func suspect(r mysqld.Oversize, bytes int64, s *wire.Snapshot, now time.Time) mysqld.Oversize {
	switch {
	case bytes == 0:
		r.Suspicion = mysqld.Suspicion{}
	case situation(s) != "":
		r.Suspicion = mysqld.Suspicion{Bytes: bytes, Situation: situation(s), Until: now.Add(suspicionTime)}
	case r.Suspicion.Bytes > 0:
		r.Suspicion.Until = now.Add(suspicionTime)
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

// advance marks a suspicion as lost once the server that ran the statement may be gone, and turns it into a ban unless
// that server reports again in time. It also ends what has expired. Statements of up to fits bytes are never refused,
// so a higher memory limit can end a ban.
func advance(r mysqld.Oversize, s *wire.Snapshot, fits int64, now time.Time) mysqld.Oversize {
	if r.Suspicion.Bytes > 0 && r.Suspicion.Situation != situation(s) {
		r.Suspicion.Lost = true
	}
	if r.Suspicion.Lost && r.Suspicion.Limit() <= fits {
		r.Suspicion = mysqld.Suspicion{}
	}
	if now.After(r.Suspicion.Until) {
		if r.Suspicion.Lost {
			r.Ban = mysqld.Ban{Bytes: r.Limit(), Until: r.Suspicion.Until.Add(banTime)}
		}
		r.Suspicion = mysqld.Suspicion{}
	}
	if now.After(r.Ban.Until) || r.Ban.Bytes <= fits {
		r.Ban = mysqld.Ban{}
	}
	return r
}
