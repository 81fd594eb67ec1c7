// SPDX-License-Identifier: Apache-2.0

// Package pagecache releases the cached pages of an instance's files: before a crash recovery, and while its memory
// limit is about to be lowered. The kubelet counts them as usage, and refuses a limit below that.
//
// The instance manager can neither write to its cgroup nor drop the node's caches, so it advises the kernel file by
// file.
package pagecache
