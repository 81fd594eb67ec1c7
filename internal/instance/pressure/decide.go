// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"cmp"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

const (
	miB = int64(1) << 20
	// ordinarySession is the memory of a session with default buffers. Interrupting those would free too little.
	ordinarySession = 2 * miB
	// growingSession replaces ordinarySession for a statement that grows beside larger ones. Hundreds of them would
	// otherwise pass that size together, when no memory is left.
	growingSession = miB / 2
	// largeStatement is the memory above which a statement that is being parsed is expected to need as much again, up to
	// mostGrowth. A large value is copied several more times, and KILL has no effect by then. The parse tree of a short
	// statement, such as one of mysqldump, is not.
	largeStatement, mostGrowth = 128 * miB, 256 * miB
	// turnGrowth is the most that a session is expected to allocate in one turn on the CPU.
	turnGrowth = 16 * miB
	// leastText is the smallest statement that connection_memory_limit can refuse, with some room.
	leastText = 5 * miB / 2
	// plainFactor is the memory of a statement with one large value, relative to its text.
	plainFactor = 7
)

// session is a connection or a scheduled event.
type session struct {
	id, memory int64
	// bounded is the part of its memory that mysqld itself limits.
	bounded int64
	// collected is the memory of the values that GROUP_CONCAT sorts, and result what it has yet to allocate for joining
	// them. KILL has no effect on that step.
	collected, result int64
	// text is the size of the buffer that holds its statement.
	text int64
	// thread is the ID of its thread in the operating system.
	thread      int
	user, state string
	idle        bool
	// growing is true if its memory has increased recently.
	growing bool
	// interrupted is true if it was interrupted recently and has not grown since.
	interrupted bool
	// retains is true if its memory has outlived an interrupted statement, as variables and prepared statements do.
	retains bool
}

// holding is the memory of a session when one of its statements was interrupted. An unknown statement is 0.
type holding struct{ statement, memory int64 }

// at returns the zero holding once the session has released most of that memory.
func (h holding) at(memory int64) holding {
	if memory < h.memory/2 {
		return holding{}
	}
	return h
}

// outlives reports whether the session still has the memory in a later statement.
func (h holding) outlives(statement int64) bool { return h.statement != 0 && statement > h.statement }

// isClient excludes the manager, replication, clones and backups, and logins that may turn out to be one of them.
func (s session) isClient() bool {
	return s.user != "" && s.user != "unauthenticated user" && s.user != naming.AccountManager &&
		!strings.HasPrefix(s.user, naming.AccountPrefix)
}

// isCommitting reports whether the session is past the point at which it can be interrupted.
func (s session) isCommitting() bool {
	return strings.Contains(s.state, "handler commit") || strings.Contains(s.state, "semi-sync")
}

// excess returns how much memory must be freed.
func excess(used, limit int64) int64 {
	over := used - (limit - mycnf.Margin(limit))
	if limit == 0 || over <= 0 {
		return 0
	}
	return over + mycnf.Margin(limit)/2
}

// resultGrowth returns what GROUP_CONCAT still allocates. Its buffer grows by half at a time, and the old one is kept
// while it is copied.
func resultGrowth(collected, longest, built int64) int64 {
	return max(min(collected, longest)*3/2-built, 0)
}

// victims returns the sessions to interrupt at a memory usage. An interrupted session frees its memory only when it
// gets the CPU, and until then the others keep growing. So while the usage rises, their growth is counted in
// advance, and the memory of interrupted sessions is not relied on. No session is interrupted twice, because KILL can
// wait for seconds on a session that is cleaning up.
func victims(sessions []session, used, limit int64, rising bool) []session {
	large := slices.DeleteFunc(slices.Clone(sessions), func(s session) bool { return !s.isCandidate(rising) })
	slices.SortFunc(large, func(a, b session) int { return cmp.Compare(b.memory, a.memory) })
	var held, turns int64
	for _, s := range large {
		used, turns = used+s.expectedGrowth(rising), turns+s.turn(rising)
		if s.memory > ordinarySession {
			held += s.memory
		}
	}
	used -= min(turns, turnGrowth) // the margin covers it
	if held < notableGrowth {
		return nil // the memory is held by the buffer pool or the applier
	}
	var chosen []session
	for i, bytes := 0, excess(used, limit); i < len(large) && bytes > 0; i++ {
		s := large[i]
		if !s.interrupted {
			chosen = append(chosen, s)
		}
		bytes -= s.expectedRelease(rising)
	}
	return chosen
}

func (s session) isCandidate(rising bool) bool {
	isLarge := s.memory > ordinarySession || s.memory > growingSession && s.expectedGrowth(rising) > 0
	return s.isClient() && isLarge && !s.isCommitting()
}

// expectedRelease returns the memory that an interruption of the session frees in time.
func (s session) expectedRelease(rising bool) int64 {
	late := rising && s.interrupted
	if late {
		return 0
	}
	return s.memory + s.result
}

// expectedGrowth returns the memory that a large session is about to allocate.
func (s session) expectedGrowth(rising bool) int64 {
	if s.state == "starting" && s.memory > largeStatement && s.text >= leastText {
		return min(s.memory, mostGrowth)
	}
	return s.turn(rising) + s.result
}

// turn returns the memory that a session allocates in its next turn on the CPU.
func (s session) turn(rising bool) int64 {
	if runs := rising && s.growing && !s.idle; runs {
		return min(s.memory-s.bounded, turnGrowth)
	}
	return 0
}

// dangerousStatement returns the size of the smallest running statement that would not fit if it were a JSON document,
// and that has outgrown a plain value. The JSON parser ignores KILL.
func dangerousStatement(sessions []session, used, limit int64) (bytes int64) {
	for _, s := range sessions {
		isParsed := s.isClient() && !s.idle && !s.isCommitting() && s.text >= leastText && s.memory > plainFactor*s.text
		if isParsed && excess(used-s.memory+mycnf.DocumentFactor*s.text, limit) > 0 {
			bytes = min(s.text, cmp.Or(bytes, s.text))
		}
	}
	return bytes
}

// killStatement returns how to free a session's memory. KILL QUERY has no effect while it waits for its client.
func killStatement(s session) string {
	if s.idle || s.retains || strings.HasSuffix(s.state, " client") {
		return "KILL CONNECTION ?"
	}
	return "KILL QUERY ?"
}
