// SPDX-License-Identifier: Apache-2.0

package consumers

import (
	"context"
	"errors"
	"io"
	"path/filepath"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/mysql/relay"
)

// dump is a consumer's request for the binlog.
type dump struct {
	relay.Dump

	primary  *primary
	progress *progress
}

// passDump passes on the events of a dump. Nothing that the client sends after its command reaches mysqld.
func passDump(ctx context.Context, request relay.Dump) error {
	p, _ := request.Instance.(*primary)
	encoded, _ := protocol.DumpedGTIDs(request.Command) // mysqld refuses a malformed command
	held, invalid := binlog.DecodeGTIDs(encoded)
	d := &dump{Dump: request, primary: p, progress: &progress{user: request.User, sent: binlog.NewGTIDs(held)}}
	defer p.tracker.release(d.progress)
	err := d.authorize()
	if err == nil && request.Command[0] == protocol.CommandDumpGTID && invalid == nil {
		err = d.prepare(ctx, held)
	}
	if err == nil {
		err = d.Begin()
	}
	d.Server.FlushBeforeWaiting(d.Client)
	for isEvent := true; err == nil; isEvent, err = d.passPacket(ctx) {
		if !isEvent {
			return errors.Join(d.Client.Flush(), io.EOF)
		}
	}
	return err
}

// authorize runs a statement that needs the privilege of a dump, but does not end the session.
func (d *dump) authorize() error {
	if err := d.Run("SHOW REPLICAS"); err != nil {
		return err
	} else if err := refuseSemiSync(d.Dump); err != nil {
		return err
	}
	return d.Run("SET @" + relayedVariable + " = 1")
}

// prepare is for a dump by GTID. One that names a file begins there, whatever it lacks.
func (d *dump) prepare(ctx context.Context, held gtid.Set) error {
	if err := d.primary.refuseDiscarded(ctx, d.Dump, held); err != nil || protocol.DumpNamesFile(d.Command) {
		return err
	} else if err := d.resume(ctx); err != nil {
		return err
	}
	d.track()
	sent, _ := d.progress.read()
	paths, isEarlier, err := binlog.FilesAfter(d.primary.Paths.BinlogIndex(), sent)
	if err != nil {
		return retry("Failed to find the first binlog; connect again: %.300s", err)
	} else if isEarlier {
		d.Command = protocol.RedirectDump(d.Command, filepath.Base(paths[0]), binlog.NewGTIDs(sent).Encode())
	} else if !sent.Equal(held) {
		d.Command = protocol.RedirectDump(d.Command, "", binlog.NewGTIDs(sent).Encode())
	}
	return nil
}

// track ignores a client that reads only up to the present, such as an administrator's mysqlbinlog.
func (d *dump) track() {
	if protocol.DumpWaits(d.Command) {
		d.primary.tracker.track(d.progress)
	}
}

// passPacket waits before an event that begins a transaction. A packet that is no event ends the dump.
func (d *dump) passPacket(ctx context.Context) (isEvent bool, _ error) {
	_, err := d.Server.Next()
	if err != nil {
		return false, err
	}
	head, err := d.Server.Head(protocol.HeadSize)
	if err != nil {
		return false, err
	} else if len(head) == 0 || head[0] != protocol.ReplyOK {
		return false, d.Server.Pass(d.Client, nil, nil)
	}
	id, begins, err := binlog.Begins(head[1:])
	if err == nil && begins {
		err = d.admit(ctx, id, binlog.Timestamp(head[1:]))
	}
	if err != nil {
		return false, err
	}
	return true, d.Server.Pass(d.Client, nil, nil)
}

func (d *dump) admit(ctx context.Context, id binlog.GTID, committed time.Time) error {
	if !d.primary.hasExecuted(id) {
		if err := d.Client.Flush(); err != nil {
			return err
		} else if err := d.primary.await(ctx, id); err != nil {
			return err
		}
	}
	d.progress.add(id, committed)
	return nil
}
