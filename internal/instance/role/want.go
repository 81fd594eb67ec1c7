// SPDX-License-Identifier: Apache-2.0

package role

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/drain"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Peer is another member that a primary admits.
type Peer struct {
	Name        string
	Incarnation string
	Account     string
	Subject     string // of its certificate
	Password    string // empty keeps the one in mysqld
}

// Primary is the desired state of a primary.
type Primary struct {
	Epoch   int64
	Peers   []Peer // the member list without this instance
	WaitFor int
	Open    bool
	// Drain closes the primary gracefully, letting waiting commits and the router's short transactions finish.
	Drain bool
	// Feed is what an open primary applies instead of accepting writes. It is zero unless the cluster follows.
	Feed mysql.Source
	// Donor is true during a donor lease, which keeps the feed stopped.
	Donor bool
}

// Replica is the desired state of a replica.
type Replica struct {
	Source   string // instance name; empty for no source
	Host     string
	Port     int
	Account  string
	Password string // empty keeps the one in mysqld
	Acking   bool
	// Donor is true during a donor lease, which keeps the applier stopped.
	Donor bool
	// Following is true if the source applies an outside history.
	Following bool
	// CA, Cert and Key are the receiver's TLS files.
	CA, Cert, Key string
	// AnyHostName is true if the source may present a user's certificate, which need not name it.
	AnyHostName bool
}

// Memory records what the engine has done in one mysqld process. Each process starts with an empty one.
type Memory struct {
	// admitted holds the logins last passed to AdmitMembers, by account.
	admitted map[string]login
	// listed is the member list and count that barrier belongs to.
	listed  string
	barrier *gtid.Set
	// toEvict holds the locked accounts that may still have sessions. The list is not in effect while it is set.
	toEvict *eviction
	// block is set while new connections are blocked.
	block *connectionBlock
	// notice is a warning for the user as of noticeAt, about a killed session or a reverted setting.
	notice   string
	noticeAt time.Time
	// backupLock has blocked account changes since lockedSince.
	backupLock  *mysql.BackupLock
	lockedSince time.Time
	// ackCount is the acknowledgement count that was last set.
	ackCount int
	// opened is true once clients were accepted, after every member held the executed set (HA rule B3).
	opened bool
	// serves is true from opening until an order to close. If the server is closed meanwhile, a user did it.
	serves bool
	// follows is true from opening as a following primary until the feed's applier has stopped for good.
	follows bool
	// feed is what the feed's channel was configured with. It is zero if the channel must not be started as it is.
	feed      mysql.Source
	feedRetry threadRetry
	// shrinkingSince is since when the feed has waited for the removal of a member, or zero.
	shrinkingSince time.Time
	// demoted is true if clients were disconnected, at demotedAt, and none has been accepted since. sweepAt is when those
	// that have reconnected are disconnected again.
	demoted   bool
	demotedAt time.Time
	sweepAt   time.Time
	// wasPrimary is true if a Service may still route writers to an earlier mysqld of this instance; see Successor.
	wasPrimary bool
	// writesBlocked is true while new sessions are read-only; see unblockWrites.
	writesBlocked bool
	// draining is the drain of the router's sessions for the current order to close, or nil. It is kept when it has ended.
	draining *drain.Drain
	// closed is true if nothing more can be committed and the status was read after that.
	closed bool
	// detached is true if the receiver has stopped and the status was read after that.
	detached bool
	// configured identifies the receiver's last configuration.
	configured string
	// repointed is true if the receiver was reconfigured and not started since, so its errors refer to the previous
	// source.
	repointed bool
	attached  bool
	// applier and receiver hold the retry state of these threads.
	applier, receiver threadRetry
	// applierStarted is when the applier was last started, not counting retries. backlog is the received set at that time.
	applierStarted time.Time
	backlog        gtid.Set
}

// eviction is kept from before the accounts are locked until they have no sessions. Otherwise an interrupted attempt
// would never be repeated, because the account reads as locked while its session keeps acknowledging.
type eviction struct {
	accounts []string
	// last is the ID of the newest session that may have logged in before the lock. It is read once after locking, at
	// since, and is 0 until then.
	last  uint64
	since time.Time
}

func (m *Memory) mustEvict(accounts []string) {
	all := slices.Clone(accounts)
	if m.toEvict != nil {
		all = append(all, m.toEvict.accounts...)
	}
	slices.Sort(all)
	m.toEvict = &eviction{accounts: slices.Compact(all)}
}

// login is what an account was set to. A changed incarnation or password kills its sessions (HA rule F4).
type login struct{ incarnation, password string }

// Barrier returns executed ∪ owned as read after the member list took effect in this process.
func (m *Memory) Barrier() (gtid.Set, bool) {
	if m.barrier == nil || m.toEvict != nil {
		return gtid.Set{}, false
	}
	return *m.barrier, true
}

// Successor returns the memory for the next mysqld, which can be ready before the Service has changed. m is nil
// before the first. It ends the drain of the previous one.
func (m *Memory) Successor() *Memory {
	if m != nil {
		m.endDrain()
	}
	return &Memory{wasPrimary: m != nil && (m.wasPrimary || m.opened || m.demoted || !m.sweepAt.IsZero())}
}

func (m *Memory) endDrain() {
	m.draining.Stop()
	m.draining = nil
}

// MovingTime returns how long the routers have taken to move their sessions for the current order to close.
func (m *Memory) MovingTime() time.Duration { return m.draining.MovingTime() }

// SweepsSoon reports whether a former primary has yet to disconnect its clients once more.
func (m *Memory) SweepsSoon() bool { return !m.sweepAt.IsZero() }

// Opened reports whether this process was opened to clients.
func (m *Memory) Opened() bool { return m.opened }

// MayCommit reports whether the manager may commit a no-op transaction on the primary. mysqld allows those even when it
// is read-only. A primary that has reported itself closed would then be ahead of its successor, or wait forever for
// replicas that have disconnected.
func (m *Memory) MayCommit(st mysql.Status) bool { return m.opened && (m.follows || !st.SuperReadOnly) }

// Follows reports whether this process is open as a following primary.
func (m *Memory) Follows() bool { return m.follows }

// Closed reports whether nothing more can be committed and the status was read after that.
func (m *Memory) Closed() bool { return m.closed }

// noticeTTL is how long a notice is shown. Nothing else explains to the user why a session was killed or a setting
// reverted.
const noticeTTL = time.Hour

// Note records a warning for the user.
func (m *Memory) Note(message string) { m.notice, m.noticeAt = message, time.Now() }

// Notice returns the latest warning, or "" if it has expired.
func (m *Memory) Notice() string {
	if time.Since(m.noticeAt) > noticeTTL {
		return ""
	}
	return m.notice
}

// Attached reports whether the receiver has connected at least once in this process.
func (m *Memory) Attached() bool { return m.attached }

// digest hashes a password, so that it can be compared later without being kept.
func digest(password string) string {
	if password == "" {
		return ""
	}
	sum := sha256.Sum256([]byte(password))
	return hex.EncodeToString(sum[:])
}

func key(parts ...string) string { return strings.Join(parts, "\x00") }
