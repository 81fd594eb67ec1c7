// SPDX-License-Identifier: Apache-2.0

package mycnf

import "strconv"

// AllocatorEnvironment returns the variables with which mysqld's allocator returns large freed blocks to the kernel.
// Otherwise the peaks of different threads would add up. The official image uses glibc's allocator, and Debian's build
// uses tcmalloc.
func AllocatorEnvironment(cpus int) []string {
	return []string{
		// The default is eight for each CPU of the node, whatever the container may use.
		"MALLOC_ARENA_MAX=" + strconv.Itoa(2*cpus),
		"MALLOC_MMAP_THRESHOLD_=2097152", "MALLOC_TRIM_THRESHOLD_=4194304",
		"TCMALLOC_AGGRESSIVE_DECOMMIT=1",
	}
}
