// SPDX-License-Identifier: Apache-2.0

package replay

import (
	"runtime"
	"strconv"

	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

const minWorkers, maxWorkers = 4, 16

// BatchBytes returns the size of a batch for the size of the volume.
func BatchBytes(volume int64) int64 { return min(max(volume/32, 4<<20), 128<<20) }

// ServerFlags returns the options that the server needs for a Replay on a volume of a size, besides gtid_mode=ON,
// skip-log-bin and skip-replica-start. They give up durability, so the data is usable only while the server runs or
// after a clean shutdown.
func ServerFlags(volume int64) []string {
	return []string{
		"--relay-log=" + relayLogBase,
		"--relay-log-index=" + relayLogBase + ".index",
		// Without this, transactions whose server_id equals that of the temporary server would be skipped.
		"--replicate-same-server-id",
		"--replica-parallel-workers=" + strconv.Itoa(min(max(2*runtime.GOMAXPROCS(0), minWorkers), maxWorkers, int(tempserver.Budget().Workers))),
		// Dependencies still order conflicting transactions, and no client reads the states in between.
		"--replica-preserve-commit-order=OFF",
		"--replica-checkpoint-group=8192",
		"--innodb-flush-log-at-trx-commit=0",
		// With few workers, dedicated redo log threads only add context switches.
		"--innodb-log-writer-threads=OFF",
		// The redo log is off during the replay, but its files are allocated in full.
		"--innodb-redo-log-capacity=" + strconv.FormatInt(min(max(volume/32, 32<<20), 100<<20), 10),
		// The default frees undo logs only after every 128th round of the purge.
		"--innodb-purge-rseg-truncate-frequency=1",
		"--innodb-monitor-enable=purge_undo_log_pages",
		"--innodb-max-undo-log-size=" + strconv.FormatInt(min(max(volume/16, 32<<20), 1<<30), 10),
	}
}
