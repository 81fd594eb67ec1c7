// SPDX-License-Identifier: Apache-2.0

package positions

import (
	"encoding/json"
	"errors"
	"maps"
	"os"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const (
	// trail is how far Kept stays behind Sent at least. A consumer resumes from what it has stored, which Debezium does
	// once a minute.
	trail = 2 * time.Minute
	// grace is how long after the expiry of binlogs an absent consumer is forgotten.
	grace = 7 * 24 * time.Hour

	fileMode = 0o640
)

// Position is that of a dump, or of the dumps of one account.
type Position struct {
	// Kept is the set after which binlogs are held. Sent is what the consumer has, or has been sent.
	Kept gtid.Set `json:"kept"`
	Sent gtid.Set `json:"sent"`
	// Current is a time before which the consumer lacks no commit. Seen is when it was last connected.
	Current time.Time `json:"current"`
	Seen    time.Time `json:"seen"`
}

// Book has the positions by user name.
type Book map[string]Position

// Load returns nil for a missing or damaged file. Each consumer enters the Book again when it connects.
func Load(paths layout.Paths) Book {
	var stored Book
	text, _ := os.ReadFile(paths.ConsumerPositions())
	if json.Unmarshal(text, &stored) != nil {
		return nil
	}
	return stored
}

// Store takes an encoded Book. A power loss leaves this one or an earlier one.
func Store(paths layout.Paths, encoded []byte) error {
	path := paths.ConsumerPositions()
	file, err := os.OpenFile(path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC|os.O_SYNC, fileMode) //nolint:gosec // our own file
	if err != nil {
		return err
	}
	_, err = file.Write(encoded)
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), path)
}

// Encode returns the content of the file.
func (b Book) Encode() []byte {
	text, _ := json.Marshal(b) //nolint:errchkjson // it has only sets and times of this era
	return text
}

// Note replaces the position of an account with the least of its dumps.
func (b Book) Note(user string, dumps []Position) {
	least := dumps[0]
	for _, d := range dumps[1:] {
		least.Kept, least.Sent = least.Kept.Intersect(d.Kept), least.Sent.Intersect(d.Sent)
		if d.Current.Before(least.Current) {
			least.Current = d.Current
		}
	}
	b[user] = least
}

// Forget removes the accounts that may no longer read the binlog, and those that have been absent for too long. With an
// expiry of 0, binlogs never expire.
func (b Book) Forget(readers map[string]bool, expiry time.Duration, now time.Time) {
	maps.DeleteFunc(b, func(user string, p Position) bool {
		return !readers[user] || expiry > 0 && now.Sub(p.Seen) > expiry+grace
	})
}

// Reading is what the primary had executed at a time.
type Reading struct {
	Executed gtid.Set
	At       time.Time
}

// After returns the position with what a reading proves.
func (p Position) After(r Reading) Position {
	if p.Sent.Contains(r.Executed) && r.At.After(p.Current) {
		p.Current = r.At
	}
	return p
}

// Dump is the position of one dump.
type Dump struct {
	Position

	// next becomes Kept after the trail, which began at marked.
	next   gtid.Set
	marked time.Time
}

// Begin returns the Dump of a consumer that has a set. known is the account's earlier position, if any.
func Begin(held gtid.Set, known Position, now time.Time) Dump {
	d := Dump{Kept: held, Sent: held, Current: now, Seen: now, next: held, marked: now}
	if !known.Current.IsZero() {
		d.Current = known.Current
	}
	return d
}

// Advance takes what has been sent, and the commit time of the last of it. Kept stays while a consumer that is behind
// takes nothing, because what it was sent last may still be in a socket.
func (d Dump) Advance(sent gtid.Set, committed time.Time, r Reading, now time.Time) Dump {
	if !sent.Equal(d.Sent) && committed.Before(now) {
		d.Current = committed
	}
	d.Sent, d.Seen = sent, now
	d.Position = d.After(r)
	if now.Sub(d.marked) >= trail && (!sent.Equal(d.next) || sent.Contains(r.Executed)) {
		d.Kept, d.next, d.marked = d.next, sent, now
	}
	return d
}
