// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"slices"
	"strings"
)

// connectionLimits are the variables that limit the memory that MySQL counts for connections.
const connectionLimits = `connection_memory_limit global_connection_memory_limit global_connection_memory_tracking`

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
	out := []option{size("parser_max_mem_size", max(roundDown(b.work()/4*3, miB), 96*miB))}
	if LimitsRows(in.Settings.Config) {
		// Many sorts allocate faster than the manager can interrupt them. The other two thirds are for what is not counted.
		total := roundDown(max(b.work(), in.budget().work())/3, miB)
		out = append(out, size("connection_memory_limit", b.RowChange), size("global_connection_memory_limit", max(total, 3*b.RowChange)),
			option{"global_connection_memory_tracking", "ON"})
	}
	return out
}
