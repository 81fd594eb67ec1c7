// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"iter"
	"runtime"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/sync/errgroup"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
)

const (
	// PartSize is the most of the stream that a part holds. Every part is a complete zstd frame and one request, so
	// parts are compressed in parallel and retried alone, and a killed upload leaves no multipart upload open.
	PartSize = 8 << 20
	// maxWorkers bounds the parts in flight, and with them the memory of a backup or restore.
	maxWorkers = 6
)

// workers exceeds the number of CPUs so that compression continues while parts are being transferred.
func workers() int { return min(runtime.GOMAXPROCS(0)+2, maxWorkers) }

func newEncoder(concurrency int) (*zstd.Encoder, error) {
	encoder, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(1<<20),
		zstd.WithEncoderConcurrency(concurrency), zstd.WithAllLitEntropyCompression(true))
	if err != nil {
		return nil, fmt.Errorf("create compressor: %w", err)
	}
	return encoder, nil
}

func newDecoder(from io.Reader) (*zstd.Decoder, error) {
	decoder, err := zstd.NewReader(from, zstd.WithDecoderConcurrency(1))
	if err != nil {
		return nil, fmt.Errorf("create decompressor: %w", err)
	}
	return decoder, nil
}

// buffers are the memory of one part in flight.
type buffers struct {
	plain, compressed []byte
	stored            bytes.Buffer
}

func newPool() chan *buffers {
	pool := make(chan *buffers, workers())
	for range cap(pool) {
		pool <- &buffers{}
	}
	return pool
}

// Read writes the stream of a backup. Each part is verified before any of it is written.
func (r *Repository) Read(ctx context.Context, backup plan.Manifest, to io.Writer) error {
	decoder, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(workers()))
	if err != nil {
		return fmt.Errorf("create decompressor: %w", err)
	}
	defer decoder.Close()
	pool := newPool()
	group, groupCtx := errgroup.WithContext(ctx)
	previous := make(chan struct{})
	close(previous)
	err = r.eachPart(groupCtx, backup, func(part plan.Part) error {
		b, turn, done := <-pool, previous, make(chan struct{})
		previous = done
		if err := groupCtx.Err(); err != nil {
			return err
		}
		group.Go(func() error {
			defer func() { pool <- b }()
			if err := r.getPart(groupCtx, decoder, b, backup.Timeline, part); err != nil {
				return err
			}
			return inTurn(groupCtx, turn, done, func() error {
				_, err := to.Write(b.plain)
				return err
			})
		})
		return nil
	})
	return cmp.Or(group.Wait(), ctx.Err(), err)
}

// inTurn runs an action once turn is closed, and closes done if it succeeds.
func inTurn(ctx context.Context, turn <-chan struct{}, done chan<- struct{}, action func() error) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-turn:
	}
	if err := action(); err != nil {
		return err
	}
	close(done)
	return nil
}

func (r *Repository) getPart(ctx context.Context, decoder *zstd.Decoder, b *buffers, timeline string, part plan.Part) error {
	key := r.key(timeline, part.Key)
	b.stored.Reset()
	if err := r.getVerified(ctx, timeline, part, &b.stored); err != nil {
		return err
	}
	plain, err := r.keys.decrypt(key, &b.stored)
	if err != nil {
		return err
	}
	compressed := bytes.NewBuffer(b.compressed[:0])
	if _, err := io.Copy(compressed, plain); err != nil {
		return corrupt(key, err)
	}
	b.compressed = compressed.Bytes()
	if b.plain, err = decoder.DecodeAll(b.compressed, b.plain[:0]); err != nil {
		return corrupt(key, err)
	}
	return nil
}

// Check verifies, without downloading the backup, that every part exists with its size and that the key decrypts it.
func (r *Repository) Check(ctx context.Context, backup plan.Manifest) error {
	last, err := r.checkParts(ctx, backup)
	if err != nil || last.Key == "" {
		return err
	}
	backup.Pages, backup.Parts = nil, []plan.Part{last}
	return r.Read(ctx, backup, io.Discard)
}

// checkParts verifies that every part exists with its size, and returns the last. Parts and listings are both in the
// order of their keys.
func (r *Repository) checkParts(ctx context.Context, backup plan.Manifest) (last plan.Part, err error) {
	if err := r.checkSnapshot(backup); err != nil {
		return last, err
	}
	next, stop := iter.Pull2(objectstore.Objects(ctx, r.store, r.key(backup.Timeline, dirData, backup.ID), ""))
	defer stop()
	err = r.eachPart(ctx, backup, func(part plan.Part) error {
		key := r.key(backup.Timeline, part.Key)
		object, err, found := next()
		for found && err == nil && object.Key < key {
			object, err, found = next()
		}
		switch {
		case err != nil:
			return err
		case object.Key != key:
			return missing(key, objectstore.ErrNotFound)
		case object.Size != part.Size:
			return corrupt(key, fmt.Errorf("it has %d bytes instead of %d", object.Size, part.Size))
		}
		last = part
		return nil
	})
	return last, err
}
