// SPDX-License-Identifier: Apache-2.0

package tempserver

import (
	"cmp"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
)

// Budget divides the memory of this container as that of an instance. A temporary server writes no binlog, which saves
// the memory for the task's own buffers.
func Budget() mycnf.Budget {
	const withoutLimit = 1600 << 20 // results in a buffer pool of about 512 MiB
	return mycnf.DivideMemory(cmp.Or(cgroup.Container.MemoryLimit(), withoutLimit), nil)
}

// LoadFlags speed up a server that loads a dump or replays binlogs. They give up crash safety, which is not needed:
// after a crash the restore starts again.
func LoadFlags() []string {
	return append(Budget().Flags(), "--innodb-flush-log-at-trx-commit=0", "--innodb-doublewrite=OFF")
}
