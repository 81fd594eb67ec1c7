// SPDX-License-Identifier: Apache-2.0

package mycnf

// What statements allocate without a point at which they can be interrupted (ADR 0078).
const (
	// packetPercent is the primary's peak for a statement with one large value, relative to its size.
	packetPercent = 650
	// DocumentFactor is the size of a parsed JSON document with many short values, relative to its text.
	DocumentFactor = 45
	// retainedRows is the number of largest row changes that the connections of two replicas keep on the primary.
	retainedRows = 5
	// sessionMemory is a connection that sorts with the default buffers.
	sessionMemory = 1280 * kiB
)

const keyPacket, defaultPacket = "max_allowed_packet", 64 * miB

// NeededMemory returns the smallest limit, starting at limit, at which neither a statement of max_allowed_packet, nor
// the largest row change, nor the user's max_connections gets a server with these settings OOM-killed. It also returns
// the settings that the user can lower instead.
func NeededMemory(limit int64, config map[string]string) (needed int64, causes []string) {
	in := Input{MemoryLimit: limit, Settings: Settings{Config: config}}
	statement, sessions := in.packet()/100*packetPercent, in.allocated(keyConnections, 0)*sessionMemory
	defaults := DivideMemory(limit, nil)
	for _, setting := range []struct {
		name  string
		usual int64
	}{{keyPool, defaults.Pool}, {keyWorkers, defaults.Workers}, {keyQueue, defaults.queue}, {keyPacket, defaultPacket}, {keyConnections, defaults.connections}} {
		if in.number(setting.name, 0) > setting.usual {
			causes = append(causes, setting.name)
		}
	}
	return in.limitFor(func(b Budget) bool { return b.work() >= max(b.applier(), statement, sessions) }), causes
}

// DocumentMemory returns how much JSON text the server can parse at one time.
func DocumentMemory(limit int64, config map[string]string) int64 {
	b := Input{MemoryLimit: limit, Settings: Settings{Config: config}}.budget()
	return max(roundDown((b.work()-retainedRows*b.RowChange)/DocumentFactor, miB), miB)
}

func (in Input) packet() int64 { return min(in.number(keyPacket, defaultPacket), giB) }

// limitFor raises the limit until its budget is enough.
func (in Input) limitFor(isEnough func(Budget) bool) int64 {
	for b := in.budget(); !isEnough(b); b = in.budget() {
		step := max(128*miB, roundDown(b.limit/16, giB))
		in.MemoryLimit = roundDown(b.limit, step) + step
	}
	return in.MemoryLimit
}
