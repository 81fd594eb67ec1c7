// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Scan reads the source's binlogs between two positions, on a connection of its own. It calls begin for each
// transaction, and passes the changes to the result unless that is nil. An error is a Problem.
func (s Source) Scan(ctx context.Context, from, to binlog.Position, begin func(binlog.GTID) binlog.Visitor) error {
	if from.Compare(to) >= 0 {
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	silence := time.AfterFunc(callTimeout, cancel)
	defer silence.Stop()
	conn, err := s.dumpFrom(ctx, from)
	if err != nil {
		return classify(err)
	}
	conn.BeforeRead(func() { silence.Reset(callTimeout) })
	var changes binlog.ChangeReader
	defer changes.Close()
	for dump := binlog.NewDump(conn.Events()); dump.Position().Compare(to) < 0; {
		item, err := dump.Next()
		if err == nil && item.Transaction != nil {
			if visit := begin(item.Transaction.GTID); visit != nil {
				err = dump.ReadChanges(&changes, visit)
			} else {
				err = dump.CopyBody(io.Discard)
			}
		}
		if err != nil {
			return classify(err)
		}
	}
	return nil
}

func (s Source) dumpFrom(ctx context.Context, from binlog.Position) (*sourceConn, error) {
	if from.Offset < 0 || from.Offset > math.MaxUint32 {
		return nil, fmt.Errorf("%w: a dump cannot start at %s", binlog.ErrDamaged, from)
	}
	conn, err := s.connect(ctx)
	if err != nil {
		return nil, err
	}
	if err := conn.prepareDump(); err != nil {
		return nil, err
	}
	return conn, conn.DumpByPosition(from.File, uint32(from.Offset))
}

// History returns the GTIDs that a follower has once it has applied everything that the source had at one moment.
func (f *Feed) History(ctx context.Context, at Observation) (gtid.Set, error) {
	if f.config.Numbering == nil {
		return at.Executed, nil
	}
	for _, c := range slices.Backward(f.Status().Checkpoints) {
		if c.Position.Compare(at.Position) > 0 {
			continue
		}
		err := f.config.Source.Scan(ctx, c.Position, at.Position, func(binlog.GTID) binlog.Visitor {
			c.Number++
			return nil
		})
		return f.config.Numbering.UpTo(c.Number), err
	}
	return gtid.Set{}, errors.New("the source's binlogs end before the position of the copy")
}
