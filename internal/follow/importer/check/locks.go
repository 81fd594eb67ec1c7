// SPDX-License-Identifier: Apache-2.0

package check

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/accounts"
)

// BriefLock is the longest LockTime of which the check does not warn.
const BriefLock = 5 * time.Second

// LockTime bounds an attempt to lock some tables by name. The source's writers wait meanwhile.
func LockTime(tables int) time.Duration {
	return 2*time.Second + time.Duration(tables)*time.Millisecond
}

// MayFlush reports whether an account with these lines of SHOW GRANTS can take the global read lock safely.
func MayFlush(grants []string) bool {
	held := accounts.Global(grants...)
	return held.Has("RELOAD") && held.Has("PROCESS")
}

func lockWarnings(s Source) (f findings) {
	const stall = "a logical copy locks %d tables by name, and each attempt can stop the source's clients for up to %s; "
	others, _ := s.tables(func(t Table) bool { return !t.Transactional() })
	all, longest := len(s.Tables), LockTime(len(s.Tables))
	if MayFlush(s.Grants) {
		f.addIf(longest > BriefLock, "if the source refuses FLUSH TABLES WITH READ LOCK, as managed services do, "+stall+
			"import from a replica in that case", all, longest.Round(time.Second))
	} else {
		f.addIf(longest > BriefLock, stall+"grant RELOAD and PROCESS, or import from a replica", all, longest.Round(time.Second))
	}
	f.addIf(LockTime(len(others)) > BriefLock, "because they are not in InnoDB, "+stall+"import from a replica",
		len(others), LockTime(len(others)).Round(time.Second))
	return f
}
