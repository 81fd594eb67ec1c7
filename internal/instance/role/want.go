// SPDX-License-Identifier: Apache-2.0

package role

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// Peer is another member that a primary admits.
type Peer struct {
	Name        string
	Incarnation string
	Account     string
	Subject     string // of its certificate
	Password    string // empty: as stored in mysqld
}

// Primary is what a primary is to be.
type Primary struct {
	Peers   []Peer // the member list without this instance
	WaitFor int
	Open    bool
	// Drain tells how it closes: without ending what waits.
	Drain bool
}

// Replica is what a replica is to be.
type Replica struct {
	Source   string // instance name; empty: nobody
	Host     string
	Port     int
	Account  string
	Password string // empty: as stored in mysqld
	Acking   bool
	// Donor tells that a clone is being taken: the applier stays stopped.
	Donor bool
	// CA, Cert and Key are what the receiver shows and verifies with.
	CA, Cert, Key string
}

// Memory is what was done in one mysqld process. It begins empty with each process.
type Memory struct {
	// admitted is what AdmitMembers was last told, by account.
	admitted map[string]login
	// listed is the member list and count that barrier belongs to.
	listed  string
	barrier *gtid.Set
	// toEvict is what was locked out and may still have sessions; nothing counts as done while it is set.
	toEvict *eviction
	// block is set while nobody can connect.
	block *connectionBlock
	// notice is what a person should know, as of noticeAt: a session was ended, or somebody had changed a setting.
	notice   string
	noticeAt time.Time
	// backupLock keeps accounts from being changed since lockedSince.
	backupLock  *mysql.BackupLock
	lockedSince time.Time
	// ackCount is how many acknowledgements commits were last told to wait for.
	ackCount int
	// opened tells that clients were let in, after every member held the executed set (B3).
	opened bool
	// serves tells that they were, and that nobody has ordered the server to close since: if it is closed, a person did that.
	serves bool
	// demoted tells that clients were sent away, at left, and nobody was let in since; strays is when those are sent away who came back.
	demoted   bool
	demotedAt time.Time
	sweepAt   time.Time
	// writesBlocked tells that new sessions cannot write: see unblockWrites.
	writesBlocked bool
	// closed tells that nothing can be committed any more, and that the status was read after that.
	closed bool
	// detached tells the same of a receiver that was seen off.
	detached bool
	// configured is what the receiver was last told.
	configured string
	// repointed tells that the receiver was told and not started since: what it says of errors is about another source.
	repointed bool
	attached  bool
	// applier and receiver are how these threads fare.
	applier, receiver threadRetry
	// applierStarted is when the applier was started last, but for tries after an error, and rest what had been received then.
	applierStarted time.Time
	backlog        gtid.Set
}

// eviction is remembered from before the lock until a look finds nothing: an attempt that broke off in between would
// otherwise never be made again, since the account reads as locked then, while a session of it goes on to acknowledge.
type eviction struct {
	accounts []string
	// last is the id of the newest session that may have passed before the lock; 0 until it is read, once, after it: since then.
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

// login is what an account was set to: a changed incarnation or password ends its sessions (F4).
type login struct{ incarnation, password string }

// Barrier returns executed ∪ owned as read after the member list took effect in this process.
func (m *Memory) Barrier() (gtid.Set, bool) {
	if m.barrier == nil || m.toEvict != nil {
		return gtid.Set{}, false
	}
	return *m.barrier, true
}

// Opened tells whether this process was opened to clients.
func (m *Memory) Opened() bool { return m.opened }

// MayCommit tells whether a primary may commit something by itself, which changes nothing and gets a GTID: mysqld allows that on a read-only server too. One
// that has said that it is closed would have more than its successor, or wait for ever for replicas that have left.
func (m *Memory) MayCommit(st mysql.Status) bool { return m.opened && !st.SuperReadOnly }

// Closed tells that nothing can be committed any more, and that the status was read after that.
func (m *Memory) Closed() bool { return m.closed }

// noticeTTL is how long it is told: nobody else tells why a session has ended, or that a setting was another.
const noticeTTL = time.Hour

// Note keeps a sentence for those who wonder.
func (m *Memory) Note(message string) { m.notice, m.noticeAt = message, time.Now() }

// Notice returns what was noted last; empty when that was long ago.
func (m *Memory) Notice() string {
	if time.Since(m.noticeAt) > noticeTTL {
		return ""
	}
	return m.notice
}

// Attached tells whether the receiver was connected once in this process.
func (m *Memory) Attached() bool { return m.attached }

// digest stands for a password in memory that outlives the order.
func digest(password string) string {
	if password == "" {
		return ""
	}
	sum := sha256.Sum256([]byte(password))
	return hex.EncodeToString(sum[:])
}

func key(parts ...string) string { return strings.Join(parts, "\x00") }
