// SPDX-License-Identifier: Apache-2.0

// Package procid identifies processes across runs of the command.
//
// A record holds the PID, the start time and the boot ID. The kernel reuses PIDs, so a record with only the PID could
// kill an unrelated process.
package procid
