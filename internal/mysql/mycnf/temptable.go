// SPDX-License-Identifier: Apache-2.0

package mycnf

import "github.com/keelson-dev/mysql-operator/internal/mysql/version"

const (
	keyTempRAM, keyTempMapped, keyTempUseMapped = "temptable_max_ram", "temptable_max_mmap", "temptable_use_mmap"

	// mostMapped bounds the mapped files, which package spill cannot see because the server closes them.
	mostMapped = 2 * giB
	// mappedShare is their share of the disk that holds /tmp, as a divisor.
	mappedShare = 4
)

// temporaryTables returns a pool for internal temporary tables that is at least as large as MySQL's default. In an
// exhausted pool, a table is created on disk, and some queries then fail or return no rows. Every session that has used
// such a table keeps 1 MiB of the pool until it ends.
//
// The part that the memory budget cannot hold is mapped from files in /tmp, which the kernel can write out.
func temporaryTables(in Input, b Budget) []option {
	plain := clamp(b.limit/100*3, giB, 4*giB)
	if in.Version.Series() == version.Series80 {
		plain = max(plain, 2*giB)
	}
	mapped := min(roundDown(in.TmpSize/mappedShare, miB), mostMapped)
	// A third of the memory for statements is about one block for each connection. A mapped block would make the first
	// temporary table of a session three times as slow.
	ram := max(min(b.cacheShare(), 4*giB), plain-mappedInEffect(in, mapped))
	out := []option{size(keyTempRAM, roundDown(ram+miB-1, miB)), size(keyTempMapped, mapped)}
	if in.Version.Series() == "8.4" {
		out = append(out, option{keyTempUseMapped, "ON"}) // 8.0 has it on, and 9.7 lacks it
	}
	return out
}

// mappedInEffect returns the size of the mapped files after the user's settings, which can turn them off.
func mappedInEffect(in Input, size int64) int64 {
	if text, _ := Value(in.Settings.Config, keyTempUseMapped); canonical(text) == "0" {
		return 0
	}
	text, _ := Value(in.Settings.Config, keyTempMapped)
	if n, ok := ParseNumber(text); ok {
		return n
	}
	return size
}
