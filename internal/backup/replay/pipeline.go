// SPDX-License-Identifier: Apache-2.0

package replay

import (
	"context"
	"database/sql"
	"fmt"
	"io"
	"path/filepath"
	"sync"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Replay applies binlogs in batches. It writes one batch while the server applies the one before, so their files take
// twice BatchBytes, or the size of one larger transaction.
type Replay struct {
	// DB is a server that was started on Datadir with ServerFlags. Batches are written beside Datadir.
	DB      *sql.DB
	Datadir string
	// Wanted are the transactions to apply. Others, and repeated ones, are dropped.
	Wanted     gtid.Set
	BatchBytes int64
	// Remedy replaces the usual advice for a transaction that the server refuses, unless it is empty.
	Remedy string
	// Statement receives the statements of the wanted transactions, in order.
	Statement func(binlog.Statement)
	// Position returns how much of the input has been read, and Progress receives how much of that has been applied.
	Position func() int64
	Progress func(position int64)
}

// Input passes binlog files to add, one at a time and in order. It returns the first error of add.
type Input func(ctx context.Context, add func(file io.Reader) error) error

// Run returns the transactions that it has applied. A transaction that the server refuses is a permanent error. After
// any error, the data directory must be discarded.
func (r Replay) Run(ctx context.Context, input Input) (gtid.Set, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	p := &pipeline{Replay: r, wanted: binlog.NewGTIDs(r.Wanted), fail: fail, position: r.Position()}
	err := r.openChannel(ctx)
	if err == nil {
		err = input(ctx, func(file io.Reader) error { return p.addFile(ctx, file) })
	}
	if err == nil {
		err = p.submit(ctx)
	}
	if err != nil {
		fail(err) // An earlier error of the applier remains the cause, so that the input is not blamed for it.
	}
	if p.next != nil {
		p.next.discard()
	}
	if err := p.awaitApplier(ctx); err != nil {
		return gtid.Set{}, err
	}
	return p.added.Set(), r.closeChannel(ctx)
}

// pipeline is the state of Run.
type pipeline struct {
	Replay

	wanted *binlog.GTIDs
	added  binlog.GTIDs
	fail   context.CancelCauseFunc
	// next is the batch that is being written, or nil. It begins at position.
	next     *batch
	position int64
	// applier runs while the batch before it, of applyingBytes, is applied.
	applier       sync.WaitGroup
	applyingBytes int64
}

func (p *pipeline) addFile(ctx context.Context, file io.Reader) error {
	err := ForEach(file, func(stream *binlog.Stream, tx *binlog.Transaction) error {
		if tx.NewFile && p.next != nil {
			p.next.clock.cut()
		}
		if !p.wanted.Contains(tx.GTID) || p.added.Contains(tx.GTID) {
			return nil
		}
		if err := p.makeRoom(ctx, stream.Format(), tx.Length); err != nil {
			return err
		}
		p.added.Add(tx.GTID)
		return p.next.add(stream, tx)
	})
	if err != nil {
		return fmt.Errorf("copy binlog to relay log: %w", err)
	}
	return nil
}

// makeRoom returns when the next batch can take a transaction.
func (p *pipeline) makeRoom(ctx context.Context, format binlog.Format, length int64) (err error) {
	if p.next != nil && p.next.size+length <= p.BatchBytes && p.next.format.Compatible(format) {
		return nil
	}
	if err = p.submit(ctx); err == nil && max(p.applyingBytes, length) > p.BatchBytes {
		err = p.awaitApplier(ctx)
	}
	if err == nil {
		p.next, err = newBatch(filepath.Dir(p.Datadir), format)
	}
	return err
}

// submit hands the next batch, if there is one, to the applier.
func (p *pipeline) submit(ctx context.Context) error {
	b, from, to := p.next, p.position, p.Position()
	if b == nil {
		return nil
	}
	if err := b.close(); err != nil {
		return err
	}
	if err := new(binlog.Follower).Read(b.file.Name(), p.Statement); err != nil {
		return fmt.Errorf("read the statements of the relay log: %w", err)
	}
	if err := p.awaitApplier(ctx); err != nil {
		return err
	}
	p.next, p.position, p.applyingBytes = nil, to, b.size
	p.applier.Go(func() {
		defer b.discard()
		if err := p.apply(ctx, b, func(share float64) { p.Progress(from + int64(share*float64(to-from))) }); err != nil {
			p.fail(err)
		}
	})
	return nil
}

func (p *pipeline) awaitApplier(ctx context.Context) error {
	p.applier.Wait()
	p.applyingBytes = 0
	return context.Cause(ctx)
}
