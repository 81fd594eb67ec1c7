// SPDX-License-Identifier: Apache-2.0

package spill

import "cmp"

// owners infers which session holds each temporary file, because the files have no names and MySQL does not report it.
// The owner is the transaction that used temporary files during most of the file's growth. The zero value is ready to
// use.
type owners struct {
	files      map[uint64]file // by inode
	operations map[int64]int64 // by connection
}

type file struct {
	size   int64
	claims map[work]claim
}

// claim is how much a file grew while a transaction used temporary files, and how often it used them.
type claim struct{ growth, operations int64 }

// assign takes a sample of the files' sizes, and adds them to their sessions. binlogCaches is nil if unknown.
func (o *owners) assign(sizes map[uint64]int64, binlogCaches map[uint64]bool, sessions []session) {
	next := owners{files: map[uint64]file{}, operations: map[int64]int64{}}
	for inode, size := range sizes {
		f := o.files[inode].resized(size, sessions, o.operations)
		switch {
		case binlogCaches[inode]:
			f.dropClaims(sessions, session.isAltering)
		case binlogCaches != nil:
			f.dropClaims(sessions, session.isIdle) // they hold no file but their binlog cache
		}
		next.files[inode] = f
		if s := f.owner(sessions); s != nil {
			s.files += size
			if binlogCaches[inode] {
				s.binlogCache = max(s.binlogCache, size)
			}
		}
	}
	for _, s := range sessions {
		next.operations[s.id] = s.operations
	}
	*o = next
}

func (f file) resized(size int64, sessions []session, before map[int64]int64) file {
	if size < f.size { // it was truncated for the next transaction
		f = file{}
	}
	next := file{size: size, claims: map[work]claim{}}
	for _, s := range sessions {
		c := f.claims[s.work]
		// Other threads write the files of an index build.
		if used := s.operations - before[s.id]; size > f.size && (used != 0 || s.isAltering()) {
			c = claim{c.growth + size - f.size, c.operations + max(used, s.hiddenOperations(size-f.size))}
		}
		if ended := s.isIdle() && s.transaction == 0; c.growth > 0 && !ended {
			next.claims[s.work] = c
		}
	}
	return next
}

// hiddenOperations estimates the writes of an index build, at less than a sort of that size has. Without any, it would
// lose its files to a small transaction of the same moment.
func (s session) hiddenOperations(growth int64) int64 {
	const bytesPerWrite = 256 << 10
	if !s.isAltering() {
		return 0
	}
	return growth / bytesPerWrite
}

func (f file) dropClaims(sessions []session, of func(session) bool) {
	for _, s := range sessions {
		if of(s) {
			delete(f.claims, s.work)
		}
	}
}

// owner returns nil if no session has a claim. Simultaneous index builds have equal claims. The latest one gets the
// file, because a build creates most of its files at its start, and has the least work to lose.
func (f file) owner(sessions []session) (found *session) {
	var best claim
	for i, s := range sessions {
		c := f.claims[s.work]
		order := cmp.Or(cmp.Compare(c.growth, best.growth), cmp.Compare(c.operations, best.operations))
		if order > 0 || order == 0 && found != nil && s.seconds < found.seconds {
			best, found = c, &sessions[i]
		}
	}
	return found
}
