// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

const (
	loginTimeout    = 5 * time.Second
	heartbeatPeriod = time.Second
	// serverWriteTimeout ends a dump that back-pressure has blocked. Until then the server cannot purge the file that it
	// is sending.
	serverWriteTimeout = time.Minute
)

// dumpMode holds the flags of COM_BINLOG_DUMP_GTID.
type dumpMode uint16

const (
	// dumpFollow waits for new transactions. Its flag selects the heartbeat event that supports files over 4 GiB.
	dumpFollow dumpMode = 1 << 1
	// dumpToEnd ends with the last transaction in the binlog.
	dumpToEnd dumpMode = dumpFollow | 1
)

// dumpRequest asks an instance for the transactions that are not in a set.
type dumpRequest struct {
	client   *source.Client
	instance task.Instance
	exclude  gtid.Set
	mode     dumpMode
}

// dump passes the requested transactions to consume. It never acknowledges them: the server treats a dump as
// semi-synchronous only if its session has set a user variable for that.
func dump(ctx context.Context, request dumpRequest, consume func(*binlog.Stream) error) error {
	err := request.run(ctx, consume)
	if err == nil {
		return nil
	}
	if ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return fmt.Errorf("read the binlogs of %s: %w", request.instance.Name, err)
}

func (r dumpRequest) run(ctx context.Context, consume func(*binlog.Stream) error) error {
	c, err := r.client.Dial(ctx, r.instance, naming.AccountCatchup, loginTimeout)
	if err != nil {
		return err
	}
	defer c.Close()
	defer context.AfterFunc(ctx, c.Close)()
	err = c.Execute(fmt.Sprintf(
		`SET @source_binlog_checksum = 'CRC32', @source_heartbeat_period = %d, SESSION net_write_timeout = %d`,
		heartbeatPeriod.Nanoseconds(), int(serverWriteTimeout.Seconds())))
	if err != nil {
		return err
	}
	if err := c.DumpByGTID(uint16(r.mode), binlog.NewGTIDs(r.exclude).Encode()); err != nil {
		return err
	}
	if r.mode == dumpFollow {
		if err := c.StartBatching(); err != nil {
			return err
		}
	}
	stream, err := binlog.NewStream(io.MultiReader(strings.NewReader(binlog.Magic), c.Events()))
	if err != nil {
		return err
	}
	return consume(stream)
}
