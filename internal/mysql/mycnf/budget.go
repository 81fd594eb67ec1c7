// SPDX-License-Identifier: Apache-2.0

package mycnf

// The terms of the memory budget, from the resident memory of MySQL 8.4 and 9.7 (ADR 0078).
const (
	// assumedLimit is used when there is no memory limit. It is small, because no more is guaranteed.
	assumedLimit = giB
	// managerMemory covers the instance manager, the kernel's tables and the code that must stay in the page cache.
	managerMemory = 65 * miB
	// serverMemory is mysqld without the terms below. It includes the instrumentation of includedConnections.
	serverMemory, includedConnections = 270 * miB, 128
	connectionMemory                  = 400 * kiB
	digestMemory                      = 5 * kiB
	historyMemory                     = 3 * kiB
	openTableMemory                   = 20 * kiB
	applierMemory                     = 22 * miB
	// WorkerMemory is allocated for each worker when the applier starts.
	WorkerMemory = 9 * miB
	// rowPercent is a replica's peak for consecutive row events, relative to the size of one.
	rowPercent = 850
	// poolPercent includes the buffer pool's page descriptors and hash tables.
	poolPercent = 105
)

const (
	keyPool    = "innodb_buffer_pool_size"
	keyWorkers = "replica_parallel_workers"
	keyQueue   = "replica_pending_jobs_size_max"

	// Beside smallPool and idle connections, a statement of mysqldump would not fit into 512Mi.
	leastPool, smallPool, leastWorkers = 32 * miB, 64 * miB, 4
	// smallLimit is the largest limit at which the Performance Schema has its smallest tables.
	smallLimit = 800 * miB
	// plainConnections gives one account the 151 connections of MySQL's default. They fit from 1Gi on.
	plainConnections = 151 + ReservedConnections
)

// Budget is the division of a container's memory. Sizes are in bytes.
type Budget struct {
	// Pool is the size of the buffer pool.
	Pool int64
	// RowChange is the largest change of one row that a replica can apply: the old row plus the new one.
	RowChange int64
	// Workers is the number of applier workers.
	Workers int64

	limit, chunk, instances, queue                       int64
	logBuffer, connections, openTables, digests, history int64
}

// DivideMemory divides a memory limit, which may be 0, between the manager, mysqld's fixed structures, the applier with
// the largest row, and the buffer pool. On a primary, statements use the applier's share. The settings in config win.
func DivideMemory(limit int64, config map[string]string) Budget {
	return Input{MemoryLimit: limit, Settings: Settings{Config: config}}.budget()
}

func (in Input) budget() Budget {
	b := in.fixedSizes()
	b.RowChange = rowChange(b.limit)
	b.queue = in.number(keyQueue, clamp(roundDown(b.limit/128, miB), 4*miB, 128*miB))
	b.Workers = clamp(min((b.limit-256*miB)/(64*miB), b.limit/(128*miB)+leastWorkers), leastWorkers, 32)
	if b.Pool = in.number(keyPool, 0); b.Pool > 0 {
		// The user has sized the pool for the server's default number of workers, so only spare memory pays for more.
		b.Workers = clamp(b.Workers+(b.work()-b.applier())/WorkerMemory, leastWorkers, b.Workers)
	}
	b.Workers = in.allocated(keyWorkers, in.number("slave_parallel_workers", b.Workers))

	// A large server needs a quarter of its memory for its many connections.
	want := min(PoolWithin(b.limit-b.fixed()-b.applier()), (b.limit-400*miB)/4*3)
	b.chunk, b.instances = 128*miB, clamp(want/giB, 1, 8)
	if want < giB {
		b.chunk = 32 * miB
	}
	b.chunk = in.number("innodb_buffer_pool_chunk_size", b.chunk)
	if b.Pool == 0 {
		// The server rounds the pool up to a multiple of chunk × instances, which could exceed the limit by 1 GiB.
		b.Pool = max(roundDown(want, b.chunk*b.instances), leastPool)
	}
	return b
}

// fixedSizes returns the part of the budget that does not depend on the other parts.
func (in Input) fixedSizes() Budget {
	limit := in.MemoryLimit
	if limit <= 0 {
		limit = assumedLimit
	}
	// The server would grow these two tables with max_connections, by 90 MiB above 302.
	digests, history := int64(10000), int64(10000)
	switch {
	case limit <= smallLimit:
		digests, history = 1000, 100
	case limit <= 1600*miB:
		digests, history = 5000, 1000
	}
	return Budget{
		limit:       limit,
		logBuffer:   clamp(roundDown(limit/64, miB), 8*miB, 64*miB),
		connections: clamp(max(limit/(8*miB), min(limit, giB)*plainConnections/giB), 100, 4000),
		openTables:  clamp(limit/miB, 400, 8000),
		digests:     in.allocated("performance_schema_digests_size", digests),
		history:     in.allocated("performance_schema_events_statements_history_long_size", history),
	}
}

// rowChange admits the update of a 16 MiB row at 1Gi, and that of a 64 MiB row at 4Gi. MySQL replicates no event above
// 1 GiB.
func rowChange(limit int64) int64 {
	small := min((limit-352*miB)/20, limit/31, 132*miB)
	return clamp(roundDown(max(small, limit/64), miB), 8*miB, giB)
}

// number returns the user's value of a variable, or fallback if it is not a plausible size.
func (in Input) number(name string, fallback int64) int64 {
	const most = 1 << 48
	text, _ := Value(in.Settings.Config, name)
	if n, ok := ParseNumber(text); ok && n > 0 && n < most {
		return n
	}
	return fallback
}

// allocated is number for a variable whose memory the running server cannot release.
func (in Input) allocated(name string, fallback int64) int64 {
	const most = 1 << 20 // the server accepts no more for any of them
	running, _ := ParseNumber(in.Running[name])
	return min(max(in.number(name, fallback), running), most)
}

func (b Budget) fixed() int64 {
	var sessions int64
	if b.connections > plainConnections { // up to there, the instrumentation needs no second page of threads
		sessions = (b.connections - includedConnections) * connectionMemory
	}
	return managerMemory + serverMemory + b.logBuffer + b.digests*digestMemory + b.history*historyMemory +
		b.openTables*openTableMemory + sessions
}

func (b Budget) applier() int64 {
	return applierMemory + b.Workers*WorkerMemory + b.queue + b.RowChange/100*rowPercent
}

// work returns the memory that a full buffer pool leaves for statements and the applier.
func (b Budget) work() int64 { return b.limit - b.fixed() - Resident(b.Pool) }

// cacheShare returns the memory that the table caches may keep between statements, and likewise the pool for temporary
// tables. At the smallest limits, it yields to the parser, which cannot be interrupted.
func (b Budget) cacheShare() int64 { return max(min(b.work()/3, b.work()-leastParser), b.limit/32) }

// reducedPool returns the size of the pool after an OOM kill. A large pool keeps half, because below 1 GiB the server
// would use a single instance until its next restart.
func (b Budget) reducedPool() int64 {
	if unit := b.chunk * b.instances; b.Pool >= 2*giB {
		return roundDown(b.Pool/2+unit-1, unit)
	}
	return min(b.Pool, max(smallPool, b.chunk))
}

// NeedsRestart reports whether the running server holds memory that a smaller buffer pool cannot make up for.
func (in Input) NeedsRestart() bool {
	running := in.budget()
	in.Running = nil
	return running.work() < running.applier() && running.Workers > in.budget().Workers
}

// memoryOptions returns the options that every mysqld gets from its budget.
func (b Budget) memoryOptions() []option {
	return []option{
		size(keyPool, b.Pool),
		number("innodb_buffer_pool_instances", b.instances),
		size("innodb_buffer_pool_chunk_size", b.chunk),
		number("performance_schema_digests_size", b.digests),
		number("performance_schema_events_statements_history_long_size", b.history),
		// Each client address that was ever seen would keep 350 KiB, and pods change their addresses.
		number("performance_schema_accounts_size", b.connections/2),
		number("performance_schema_hosts_size", b.connections/8),
		// Queued events take several times their nominal size. A larger event is applied alone.
		size(keyQueue, b.queue),
	}
}

// Flags returns the budget as the command line of a temporary server, which has no idle connections.
func (b Budget) Flags() []string {
	b.Pool = max(b.Pool, smallPool)
	return formatFlags(b.memoryOptions())
}

// Resident returns the memory that a buffer pool of that size takes when it is full.
func Resident(pool int64) int64 { return pool / 100 * poolPercent }

// PoolWithin is the inverse of Resident.
func PoolWithin(memory int64) int64 { return memory / poolPercent * 100 }

// Margin returns the part of a memory limit that must stay free, for the kernel and for what one session allocates
// before it is interrupted.
func Margin(limit int64) int64 { return clamp(limit/16, 32*miB, 256*miB) }
