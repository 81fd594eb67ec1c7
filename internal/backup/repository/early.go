// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"cmp"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"runtime"
	"slices"
	"sync"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
)

// maxEarlyParts is a terabyte, whose list takes about 25 MiB of memory.
const maxEarlyParts = 1 << 17

// Position is that of a part in a stream that consists of a head and sections. Each section begins a new part, so its
// parts do not depend on the length of what precedes it. Both numbers start at 0.
type Position struct{ Section, Part int }

// name sorts after the parts of the head, and in the order of the stream, as readers require.
func (p Position) name() string { return fmt.Sprintf("s%08d-%08d", p.Section, p.Part) }

// Guess is what a full part will probably hold.
type Guess struct {
	Position
	// Read fills a buffer of PartSize, and reports whether that is worth storing.
	Read func(into []byte) bool
}

// Early stores parts before the stream is final, and later keeps those that it proves to be right (ADR 0110). An early
// part has a key of its own, so no object is ever overwritten. Its methods must be called one after the other.
type Early struct {
	upload *Upload
	mac    cipher.AEAD

	mu    sync.Mutex
	parts map[Position]earlyPart
}

type earlyPart struct {
	content fingerprint
	// size and sha256 are those of the object. They are empty unless every copy has it.
	size   int64
	sha256 string
}

// fingerprint is the GMAC of a part's content under a random key. Two different parts have the same one with a
// probability below 2^-108, whatever they hold, and it takes a fifth of the time of SHA-256. It never leaves the
// process and nothing is encrypted with the key, so the nonce can be constant.
type fingerprint [aes.BlockSize]byte

func newMAC() (cipher.AEAD, error) {
	key := make([]byte, aes.BlockSize)
	_, _ = rand.Read(key) // it never fails
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCM(block)
}

func (e *Early) fingerprint(content []byte) fingerprint {
	return fingerprint(e.mac.Seal(nil, make([]byte, e.mac.NonceSize()), nil, content)) //nolint:gosec // see the type
}

// Early returns a writer for the upload, which replaces Write.
func (u *Upload) Early() *Early { return &Early{upload: u, parts: map[Position]earlyPart{}} }

func (e *Early) key(at Position) string { return e.upload.partKey(at.name() + "-early") }

// Store stores guesses, each position at most once, until they end. It may be called once. After an error, Finish
// stores what is missing.
//
// No backup is deleted for a guess. If a store is full, all guesses are deleted, so that the archiver has room again.
func (e *Early) Store(ctx context.Context, guesses func(context.Context) iter.Seq[Guess]) (err error) {
	if e.mac, err = newMAC(); err != nil {
		return fmt.Errorf("create the key for fingerprints: %w", err)
	}
	direct := &Upload{timeline: e.upload.timeline}
	for _, repo := range e.upload.copies {
		direct.copies = append(direct.copies, repo.withoutMakingRoom())
	}
	// One CPU is left to the source of the data, which the backup waits for.
	err = inParallel(ctx, max(runtime.GOMAXPROCS(0)-1, 1), func(ctx context.Context, g *partGroup) error {
		for guess := range guesses(ctx) {
			b, err := g.take(ctx)
			if err != nil || e.Count() >= maxEarlyParts {
				return err
			}
			g.run(b, func() error { return e.put(ctx, direct, g, b, guess) })
		}
		return nil
	})
	if errors.Is(err, objectstore.ErrFull) {
		e.discard(ctx, slices.Collect(maps.Keys(e.parts)))
	}
	return err
}

// Count returns the number of early parts. After Finish, these are the ones that the backup uses.
func (e *Early) Count() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return len(e.parts)
}

func (e *Early) put(ctx context.Context, to *Upload, g *partGroup, b *buffers, guess Guess) error {
	if b.plain = b.plain[:PartSize]; !guess.Read(b.plain) {
		return nil
	}
	var stored earlyPart // a failed write is listed too, because it may have left an object
	part := plan.Part{Key: e.key(guess.Position)}
	err := to.putPart(ctx, g.encoder, b, &part)
	if err == nil {
		stored = earlyPart{content: e.fingerprint(b.plain), size: part.Size, sha256: part.SHA256}
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.parts[guess.Position] = stored
	return err
}

// discard deletes early parts. A failure does not fail the backup, whose credentials may not allow deletions.
func (e *Early) discard(ctx context.Context, positions []Position) {
	for _, at := range positions {
		delete(e.parts, at)
	}
	for _, repo := range e.upload.copies {
		var keys []string
		for _, at := range positions {
			keys = append(keys, repo.key(e.upload.timeline, e.key(at)))
		}
		e.upload.undeleted = cmp.Or(e.upload.undeleted, repo.store.Delete(ctx, keys...))
	}
}

// Finish is like Write, for the head and the sections of the final stream. It reads all of them, and writes them to
// progress in any order. Wrong guesses are deleted first, so that they never take the room of the backup.
func (e *Early) Finish(
	ctx context.Context, head io.Reader, sections []*io.SectionReader, progress io.Writer,
) ([]plan.Part, int64, error) {
	final := finalSections{sections: sections, progress: progress}
	return e.upload.write(ctx, func(ctx context.Context, w *partWriter) error {
		if err := e.keepEqual(ctx, w.partGroup, final); err != nil {
			return err
		}
		if err := w.addStream(ctx, io.TeeReader(head, progress)); err != nil {
			return err
		}
		for at := range final.positions {
			if err := e.add(ctx, w, final, at); err != nil {
				return err
			}
		}
		return nil
	})
}

// keepEqual discards each early part that differs from the final content at its position.
func (e *Early) keepEqual(ctx context.Context, g *partGroup, final finalSections) error {
	equal := map[Position]bool{}
	for at := range final.positions {
		early := e.parts[at]
		if early.sha256 == "" {
			continue
		}
		b, err := g.take(ctx)
		if err != nil {
			return err
		}
		g.run(b, func() error {
			if err := final.read(at, b); err != nil || e.fingerprint(b.plain) != early.content {
				return err
			}
			e.mu.Lock()
			defer e.mu.Unlock()
			equal[at] = true
			e.upload.copies[0].countStored(early.size)
			_, err := final.progress.Write(b.plain)
			return err
		})
	}
	if err := g.wait(ctx); err != nil {
		return err
	}
	e.discard(ctx, slices.DeleteFunc(slices.Collect(maps.Keys(e.parts)), func(at Position) bool { return equal[at] }))
	return nil
}

// add lists the early part at a position, or stores the final content.
func (e *Early) add(ctx context.Context, w *partWriter, final finalSections, at Position) error {
	if early, kept := e.parts[at]; kept {
		return w.list(ctx, &plan.Part{Key: e.key(at), Size: early.size, SHA256: early.sha256}, PartSize)
	}
	part := &plan.Part{Key: w.partKey(at.name())}
	if err := w.list(ctx, part, final.size(at)); err != nil {
		return err
	}
	b, err := w.take(ctx)
	if err != nil {
		return err
	}
	w.run(b, func() error {
		err := final.read(at, b)
		if err == nil {
			_, err = final.progress.Write(b.plain)
		}
		if err != nil {
			return err
		}
		return w.putPart(ctx, w.encoder, b, part)
	})
	return nil
}

type finalSections struct {
	sections []*io.SectionReader
	progress io.Writer
}

func (f finalSections) positions(yield func(Position) bool) {
	for section := range f.sections {
		for at := (Position{Section: section}); f.size(at) > 0; at.Part++ {
			if !yield(at) {
				return
			}
		}
	}
}

func (f finalSections) size(at Position) int64 {
	return min(f.sections[at.Section].Size()-int64(at.Part)*PartSize, PartSize)
}

func (f finalSections) read(at Position, b *buffers) error {
	b.plain = b.plain[:f.size(at)]
	if n, err := f.sections[at.Section].ReadAt(b.plain, int64(at.Part)*PartSize); n < len(b.plain) {
		return fmt.Errorf("read part %s of the backup: %w", at.name(), err)
	}
	return nil
}
