// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"cmp"
	"slices"
	"strings"
)

// connectionLimits are the variables that limit the memory that MySQL counts for connections.
const connectionLimits = `connection_memory_limit global_connection_memory_limit global_connection_memory_tracking`

// leastParser admits a statement of mysqldump, which has 1 MiB, with half a million values. The parser's memory grows
// in steps, and the one for that statement is 120 MiB.
const keyParser, leastParser = "parser_max_mem_size", 128 * miB

// LimitsRows reports whether connection_memory_limit serves as the limit on row changes, for which the server must
// count only row images and sort buffers (ADR 0078). A user who configures MySQL's connection limits gets their usual
// meaning.
func LimitsRows(config map[string]string) bool {
	return !slices.ContainsFunc(strings.Fields(connectionLimits), func(name string) bool {
		_, set := Value(config, name)
		return set
	})
}

// refusals returns the options that turn an OOM kill into an SQL error. Without an enforced limit, they would only
// refuse statements that can run.
func refusals(in Input) []option {
	if in.Unenforced || in.MemoryLimit <= 0 {
		return nil
	}
	b := DivideMemory(in.MemoryLimit+in.Headroom, nil)
	// A parse tree can be 60 times as large as its statement, and KILL does not interrupt the parser.
	out := []option{size(keyParser, max(roundDown(b.work()/4*3, miB), leastParser))}
	if LimitsRows(in.Settings.Config) {
		// Package pressure sets global_connection_memory_limit from the free memory.
		out = append(out, size("connection_memory_limit", min(b.RowChange, cmp.Or(in.StatementLimit, b.RowChange))),
			option{"global_connection_memory_tracking", "ON"})
	}
	return out
}
