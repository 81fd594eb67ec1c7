// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"runtime"
	"sync"

	"github.com/klauspost/compress/zstd"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
)

// partGroup works on parts in parallel, with bounded memory. The first error cancels its context.
type partGroup struct {
	encoder *zstd.Encoder
	pool    chan *buffers
	running sync.WaitGroup
	cancel  context.CancelCauseFunc
}

// inParallel calls start with a group that compresses on a number of CPUs, and waits for the work that it has started.
func inParallel(ctx context.Context, cpus int, start func(context.Context, *partGroup) error) error {
	encoder, err := newEncoder(min(cpus, maxWorkers))
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	g := &partGroup{encoder: encoder, pool: newPool(), cancel: cancel}
	err = start(ctx, g)
	return cmp.Or(g.wait(ctx), err)
}

// take waits for free buffers, whose plain is empty and has room for a part.
func (g *partGroup) take(ctx context.Context) (*buffers, error) {
	b := <-g.pool
	if b.plain == nil {
		// Growing a buffer would leave several times its size as garbage. What is never written takes no memory.
		b.plain, b.compressed = make([]byte, 0, PartSize), make([]byte, 0, g.encoder.MaxEncodedSize(PartSize))
	}
	b.plain = b.plain[:0]
	return b, context.Cause(ctx)
}

// run starts work, and frees the buffers after it.
func (g *partGroup) run(b *buffers, work func() error) {
	g.running.Go(func() {
		if err := work(); err != nil {
			g.cancel(err)
		}
		g.pool <- b
	})
}

func (g *partGroup) wait(ctx context.Context) error {
	g.running.Wait()
	return context.Cause(ctx)
}

// Write cuts a stream into parts and stores each in every copy. It returns the length of the stream, and the parts for
// the manifest. Those of a large backup are stored in pages instead.
func (u *Upload) Write(ctx context.Context, stream io.Reader) ([]plan.Part, int64, error) {
	return u.write(ctx, func(ctx context.Context, w *partWriter) error { return w.addStream(ctx, stream) })
}

func (u *Upload) write(ctx context.Context, add func(context.Context, *partWriter) error) ([]plan.Part, int64, error) {
	w := &partWriter{Upload: u}
	err := inParallel(ctx, runtime.GOMAXPROCS(0), func(ctx context.Context, g *partGroup) error {
		w.partGroup = g
		return add(ctx, w)
	})
	if err != nil {
		return nil, 0, err
	}
	if len(u.pages) == 0 && len(w.page) <= u.inlineParts {
		return w.takePage(), w.size, nil
	}
	return nil, w.size, u.putPage(ctx, w.takePage())
}

// partWriter lists the parts of a stream in order, while its group stores them.
type partWriter struct {
	*Upload
	*partGroup

	// page has the parts that no stored page lists yet, and size is the length of the stream so far.
	page []*plan.Part
	size int64
}

// list appends a part that holds size bytes of the stream.
func (w *partWriter) list(ctx context.Context, part *plan.Part, size int64) error {
	if len(w.page) == w.pageParts {
		if err := w.wait(ctx); err != nil {
			return err
		}
		if err := w.putPage(ctx, w.takePage()); err != nil {
			return err
		}
	}
	w.page, w.size = append(w.page, part), w.size+size
	return nil
}

func (w *partWriter) takePage() (parts []plan.Part) {
	for _, part := range w.page {
		parts = append(parts, *part)
	}
	w.page = nil
	return parts
}

func (w *partWriter) addStream(ctx context.Context, stream io.Reader) error {
	for i, more := 0, true; more; i++ {
		b, err := w.take(ctx)
		if err == nil {
			more, err = b.fill(stream)
		}
		if err != nil || len(b.plain) == 0 {
			w.pool <- b
			return err
		}
		part := &plan.Part{Key: w.partKey(fmt.Sprintf("%08d", i))}
		if err := w.list(ctx, part, int64(len(b.plain))); err != nil {
			return err
		}
		w.run(b, func() error { return w.putPart(ctx, w.encoder, b, part) })
	}
	return nil
}

// fill reads the next part. It does not use io.ReadFull, which reports a short last part and a source that failed
// with io.ErrUnexpectedEOF in the same way.
func (b *buffers) fill(stream io.Reader) (more bool, err error) {
	for len(b.plain) < PartSize {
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

func (u *Upload) partKey(name string) string {
	return path.Join(u.directory, name+u.copies[0].keys.suffix())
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
	return u.putVerifiable(ctx, part, stored)
}
