// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"context"
	"errors"
	"io"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Follower is a connection that Config.Supply writes to. Its methods must not be called concurrently.
type Follower struct{ w *follower }

// Has returns what the follower had when it connected, and what it has been sent since.
func (f Follower) Has() gtid.Set { return f.w.has.Set() }

// Broken reports whether a transaction was cut off. Only a new connection makes the follower discard it.
func (f Follower) Broken() bool { return f.w.sending }

// Relay sends the transactions of Config.Source until that fails or the context ends.
func (f Follower) Relay(ctx context.Context) Problem {
	problem := classify(f.w.relay(ctx))
	f.w.report(problem)
	return problem
}

// SendFile sends the transactions of a binlog file that the follower lacks.
func (f Follower) SendFile(ctx context.Context, file io.Reader, except gtid.Set) error {
	omitted := binlog.NewGTIDs(except)
	defer f.w.out.Flush()
	stream, err := binlog.NewStream(file)
	for err == nil {
		var tx binlog.Transaction
		if tx, err = stream.Next(); errors.Is(err, io.EOF) {
			return nil
		}
		if tx.NewFile {
			f.w.format, f.w.formatSent = stream.Format(), false
		}
		if err == nil && !f.w.has.Contains(tx.GTID) && !omitted.Contains(tx.GTID) {
			err = f.w.send(ctx, &tx, stream.CopyBody)
		}
	}
	return err
}
