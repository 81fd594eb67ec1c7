// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"path"
	"runtime"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/sync/errgroup"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/objectstore"
)

const (
	// PartSize is the length of the stream in each part. Every part is a complete zstd frame and one request, so parts
	// are compressed in parallel and retried alone, and a killed upload leaves no multipart upload open.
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

// Write cuts a stream into parts and stores each in every copy. It returns the parts and the length of the stream.
func (u *Upload) Write(ctx context.Context, stream io.Reader) ([]plan.Part, int64, error) {
	encoder, err := newEncoder(min(runtime.GOMAXPROCS(0), maxWorkers))
	if err != nil {
		return nil, 0, err
	}
	pool := newPool()
	group, ctx := errgroup.WithContext(ctx)
	var pending []*plan.Part
	var size int64
	for more := true; more && ctx.Err() == nil; {
		b := <-pool
		if more, err = b.fill(stream); err != nil || len(b.plain) == 0 {
			break
		}
		size += int64(len(b.plain))
		part := &plan.Part{Key: path.Join(u.directory, fmt.Sprintf("%08d%s", len(pending), u.copies[0].keys.suffix()))}
		pending = append(pending, part)
		group.Go(func() error {
			defer func() { pool <- b }()
			return u.putPart(ctx, encoder, b, part)
		})
	}
	interrupted := context.Cause(ctx)
	if failed := group.Wait(); failed != nil || err != nil || interrupted != nil {
		return nil, 0, cmp.Or(failed, err, interrupted)
	}
	parts := make([]plan.Part, len(pending))
	for i, part := range pending {
		parts[i] = *part
	}
	return parts, size, nil
}

// fill reads the next part. It does not use io.ReadFull, which reports a short last part and a source that failed
// with io.ErrUnexpectedEOF in the same way.
func (b *buffers) fill(stream io.Reader) (more bool, err error) {
	if b.plain == nil {
		b.plain = make([]byte, 0, PartSize)
	}
	for b.plain = b.plain[:0]; len(b.plain) < PartSize; {
		n, err := stream.Read(b.plain[len(b.plain):PartSize])
		b.plain = b.plain[:len(b.plain)+n]
		if err == io.EOF { // a wrapped EOF is a failure of the source, not its end
			return false, nil
		}
		if err != nil {
			return false, err
		}
	}
	return true, nil
}

func (u *Upload) putPart(ctx context.Context, encoder *zstd.Encoder, b *buffers, part *plan.Part) error {
	b.compressed = encoder.EncodeAll(b.plain, b.compressed[:0])
	stored := b.compressed
	if keys := u.copies[0].keys; keys.Recipient() != "" {
		b.stored.Reset()
		out, err := keys.encrypt(&b.stored)
		if err != nil {
			return err
		}
		_, err = out.Write(stored)
		if err := errors.Join(err, out.Close()); err != nil {
			return fmt.Errorf("encrypt %s: %w", part.Key, err)
		}
		stored = b.stored.Bytes()
	}
	digest := sha256.Sum256(stored)
	part.Size, part.SHA256 = int64(len(stored)), hex.EncodeToString(digest[:])
	for _, repo := range u.copies {
		if err := repo.put(ctx, repo.key(u.timeline, part.Key), stored); err != nil {
			return err
		}
	}
	return nil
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
	for _, part := range backup.Parts {
		b, turn, done := <-pool, previous, make(chan struct{})
		previous = done
		if groupCtx.Err() != nil {
			break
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
	}
	return cmp.Or(group.Wait(), ctx.Err())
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
	if err := r.get(ctx, key, &b.stored); err != nil {
		return missing(key, err)
	}
	if digest := sha256.Sum256(b.stored.Bytes()); hex.EncodeToString(digest[:]) != part.SHA256 {
		return corrupt(key, errors.New("its SHA-256 does not match the manifest"))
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
	if err := r.checkParts(ctx, backup); err != nil {
		return err
	}
	if len(backup.Parts) > 1 {
		backup.Parts = backup.Parts[len(backup.Parts)-1:]
	}
	return r.Read(ctx, backup, io.Discard)
}

// checkParts verifies that every part exists with its size.
func (r *Repository) checkParts(ctx context.Context, backup plan.Manifest) error {
	objects, err := r.store.List(ctx, r.key(backup.Timeline, dirData, backup.ID))
	if err != nil {
		return err
	}
	sizes := map[string]int64{}
	for _, object := range objects {
		sizes[object.Key] = object.Size
	}
	for _, part := range backup.Parts {
		key := r.key(backup.Timeline, part.Key)
		switch size, found := sizes[key]; {
		case !found:
			return missing(key, objectstore.ErrNotFound)
		case size != part.Size:
			return corrupt(key, fmt.Errorf("it has %d bytes instead of %d", size, part.Size))
		}
	}
	return nil
}
