// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/source"
	"github.com/keelson-dev/mysql-operator/internal/backup/task"
	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

const (
	commandDumpGTID = 0x1e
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
	login, err := r.client.Login(ctx, r.instance, naming.AccountCatchup)
	if err != nil {
		return err
	}
	c, err := dial(ctx, login)
	if err != nil {
		return err
	}
	defer c.close()
	defer context.AfterFunc(ctx, c.close)()
	err = c.execute(fmt.Sprintf(
		`SET @source_binlog_checksum = 'CRC32', @source_heartbeat_period = %d, SESSION net_write_timeout = %d`,
		heartbeatPeriod.Nanoseconds(), int(serverWriteTimeout.Seconds())))
	if err != nil {
		return err
	}
	if err := c.command(r.encode()); err != nil {
		return err
	}
	if r.mode == dumpFollow {
		if err := c.raw.startBatching(); err != nil {
			return err
		}
	}
	stream, err := binlog.NewStream(io.MultiReader(strings.NewReader(binlog.Magic), &eventReader{conn: c}))
	if err != nil {
		return err
	}
	return consume(stream)
}

func (r dumpRequest) encode() []byte {
	set := binlog.NewGTIDs(r.exclude).Encode()
	out := binary.LittleEndian.AppendUint16([]byte{commandDumpGTID}, uint16(r.mode))
	// The server ends any other dump with the same server_id. Zero would mean dumpToEnd.
	out = binary.LittleEndian.AppendUint32(out, rand.Uint32()|1) //nolint:gosec // not a secret
	out = binary.LittleEndian.AppendUint32(out, 0)               // no file name
	out = binary.LittleEndian.AppendUint64(out, uint64(len(binlog.Magic)))
	out = binary.LittleEndian.AppendUint32(out, uint32(len(set))) //nolint:gosec // far below 4 GiB
	return append(out, set...)
}

// eventReader returns the events of a dump without their packet framing.
type eventReader struct {
	conn *conn
	// unread is the rest of the current packet, and continued is true if the event goes on in the next one.
	unread    int
	continued bool
	marker    [1]byte
}

func (r *eventReader) Read(p []byte) (int, error) {
	for r.unread == 0 {
		if err := r.nextPacket(); err != nil {
			return 0, err
		}
	}
	p = p[:min(len(p), r.unread)]
	if err := r.conn.readFull(p); err != nil {
		return 0, err
	}
	r.unread -= len(p)
	return len(p), nil
}

func (r *eventReader) nextPacket() error {
	size, err := r.conn.readHeader()
	if err != nil {
		return err
	}
	continuation := r.continued
	r.continued = size == maxPayload
	if continuation {
		r.unread = size
		return nil
	}
	if size == 0 {
		return errProtocol
	}
	if err := r.conn.readFull(r.marker[:]); err != nil {
		return err
	}
	switch r.marker[0] {
	case replyOK:
		r.unread = size - 1
		return nil
	case replyEOF:
		return io.EOF
	case replyError:
		body := make([]byte, size-1)
		if err := r.conn.readFull(body); err != nil {
			return err
		}
		return parseError(body)
	}
	return errProtocol
}
