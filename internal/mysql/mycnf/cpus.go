// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"cmp"
	"strconv"
)

// usableCPUs returns the number of CPUs to size mysqld for. A container without a CPU limit sees all of the node's,
// and what mysqld allocates for each must fit into the memory limit.
func usableCPUs(cpus int, memory int64) int64 {
	return clamp(int64(cpus), 1, clamp(cmp.Or(memory, assumedLimit)/(512*miB), 4, 32))
}

// readThreads applies the rule of MySQL 8.4 to the usable CPUs instead of the node's. Each thread takes 256 of the
// node's fs.aio-max-nr.
func readThreads(in Input) option {
	return number("innodb_read_io_threads", max(usableCPUs(in.CPUs, in.MemoryLimit)/2, 4))
}

// AllocatorEnvironment returns the variables with which mysqld's allocator returns large freed blocks to the kernel.
// Otherwise the peaks of different threads would add up. The official image uses glibc's allocator, and Debian's build
// uses tcmalloc. memory is the container's limit, or 0.
func AllocatorEnvironment(cpus int, memory int64) []string {
	return []string{
		// The default is eight for each CPU of the node, whatever the container may use.
		"MALLOC_ARENA_MAX=" + strconv.FormatInt(2*usableCPUs(cpus, memory), 10),
		// With 2 MiB, the heap would keep the blocks of temporary tables and of growing sorts, some 150 MiB at 1Gi.
		"MALLOC_MMAP_THRESHOLD_=524288", "MALLOC_TRIM_THRESHOLD_=4194304",
		"TCMALLOC_AGGRESSIVE_DECOMMIT=1",
	}
}
