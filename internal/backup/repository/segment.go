// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/sync/errgroup"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
)

const (
	// skippableMagic begins a zstd frame that decompressors ignore. The header is stored in one, so that `zstd -d`
	// turns a segment into a plain binlog file.
	skippableMagic = 0x184D2A50
	maxHeader      = 16 << 20
	// digestLength is the number of hexadecimal digits of the object's SHA-256 in its key.
	digestLength = 32
)

// SegmentWriter appends segments to one run. It is not safe for concurrent use.
type SegmentWriter struct {
	repo     *Repository
	timeline string
	run      string
	workDir  string
	encoder  *zstd.Encoder
	written  int64
}

// BeginRun records a run and returns its writer. Segments are assembled in workDir, so that the size of a transaction
// does not affect memory use.
func (r *Repository) BeginRun(ctx context.Context, timeline string, run plan.Run, workDir string) (*SegmentWriter, error) {
	run.Format = plan.FormatVersion
	if err := r.write(ctx, r.key(timeline, dirRuns, run.ID()+".json"), run); err != nil {
		return nil, err
	}
	encoder, err := newEncoder(1)
	if err != nil {
		return nil, err
	}
	return &SegmentWriter{repo: r, timeline: timeline, run: run.ID(), workDir: workDir, encoder: encoder}, nil
}

// Put stores a binlog file as the next segment. After an error the writer must not be used again, because the object
// may exist; begin a new run instead.
func (w *SegmentWriter) Put(ctx context.Context, header plan.SegmentHeader, binlog io.Reader) (err error) {
	file, err := os.CreateTemp(w.workDir, "segment-")
	if err != nil {
		return fmt.Errorf("create segment file: %w", err)
	}
	defer func() { err = errors.Join(err, file.Close(), os.Remove(file.Name())) }()
	digest := sha256.New()
	if err := w.encode(io.MultiWriter(file, digest), header, binlog); err != nil {
		return fmt.Errorf("write segment file: %w", err)
	}
	size, err := file.Seek(0, io.SeekCurrent)
	if err != nil {
		return fmt.Errorf("write segment file: %w", err)
	}
	w.written++
	name := fmt.Sprintf("%010d-%d-%s%s", w.written, header.Last.UnixMicro(),
		hex.EncodeToString(digest.Sum(nil))[:digestLength], w.repo.keys.suffix())
	return w.repo.store.Put(ctx, w.repo.key(w.timeline, dirBinlogs, w.run, name), file, size)
}

func (w *SegmentWriter) encode(to io.Writer, header plan.SegmentHeader, binlog io.Reader) error {
	header.Format = plan.FormatVersion
	text, err := json.Marshal(header)
	if err != nil {
		return err
	}
	out, err := w.repo.keys.encrypt(to)
	if err != nil {
		return err
	}
	frame := binary.LittleEndian.AppendUint32(nil, skippableMagic)
	frame = binary.LittleEndian.AppendUint32(frame, uint32(len(text))) //nolint:gosec // a header is far below 4 GiB
	if _, err := out.Write(append(frame, text...)); err != nil {
		return err
	}
	w.encoder.Reset(out)
	if _, err := io.Copy(w.encoder, binlog); err != nil {
		return err
	}
	return errors.Join(w.encoder.Close(), out.Close())
}

// parseSegment reads a key of the form binlogs/RUN/SEQUENCE-LAST-DIGEST.zst[.age].
func parseSegment(key string) (segment plan.Segment, digest string, ok bool) {
	name, _, _ := strings.Cut(path.Base(key), ".")
	fields := strings.Split(name, "-")
	if len(fields) != 3 || len(fields[2]) != digestLength {
		return plan.Segment{}, "", false
	}
	sequence, errSequence := strconv.ParseInt(fields[0], 10, 64)
	last, errLast := strconv.ParseInt(fields[1], 10, 64)
	segment = plan.Segment{Key: key, Sequence: sequence, Last: time.UnixMicro(last).UTC()}
	return segment, fields[2], errSequence == nil && errLast == nil
}

// ReadSegment passes the binlog file of a segment to consume, which may be nil, and returns the header. The checksum is
// verified at the end, so the caller must discard what consume produced if there is an error.
func (r *Repository) ReadSegment(
	ctx context.Context, timeline string, segment plan.Segment, consume func(binlog io.Reader) error,
) (plan.SegmentHeader, error) {
	key := r.key(timeline, segment.Key)
	body, err := r.store.Get(ctx, key)
	if err != nil {
		return plan.SegmentHeader{}, missing(key, err)
	}
	defer func() { _ = body.Close() }() // the checksum proves that all was read
	return r.readSegment(key, body, consume)
}

func (r *Repository) readSegment(key string, body io.Reader, consume func(io.Reader) error) (plan.SegmentHeader, error) {
	digest := sha256.New()
	stored := bufio.NewReader(io.TeeReader(body, digest))
	header, decodeErr := r.decodeSegment(key, stored, consume)
	// The checksum comes first: it tells corruption from a wrong key and from an error of the consumer.
	if _, err := io.Copy(io.Discard, stored); err != nil {
		return header, fmt.Errorf("read %s from %s: %w", key, r.store, err)
	}
	if _, want, _ := parseSegment(key); hex.EncodeToString(digest.Sum(nil))[:digestLength] != want {
		return header, corrupt(key, errors.New("its SHA-256 does not match its name"))
	}
	return header, decodeErr
}

func (r *Repository) decodeSegment(key string, stored io.Reader, consume func(io.Reader) error) (plan.SegmentHeader, error) {
	plain, err := r.keys.decrypt(key, stored)
	if err != nil {
		return plan.SegmentHeader{}, err
	}
	header, err := readHeader(key, plain)
	if err != nil || consume == nil {
		return header, err
	}
	decoder, err := newDecoder(plain)
	if err != nil {
		return header, err
	}
	defer decoder.Close()
	return header, consume(decoder)
}

func readHeader(key string, plain io.Reader) (plan.SegmentHeader, error) {
	var header plan.SegmentHeader
	var frame [8]byte
	if _, err := io.ReadFull(plain, frame[:]); err != nil {
		return header, corrupt(key, err)
	}
	length := binary.LittleEndian.Uint32(frame[4:])
	if binary.LittleEndian.Uint32(frame[:]) != skippableMagic || length > maxHeader {
		return header, corrupt(key, errors.New("it has no header"))
	}
	text := make([]byte, length)
	if _, err := io.ReadFull(plain, text); err != nil {
		return header, corrupt(key, err)
	}
	err := decode(key, text, &header)
	return header, err
}

// ReadSegments passes the binlog files of consecutive segments to consume, in order. Small segments are downloaded
// ahead, because a day of archive can have tens of thousands of them.
func (r *Repository) ReadSegments(ctx context.Context, binlogs plan.Binlogs, consume func(binlog io.Reader) error) error {
	const aheadLimit = 4 << 20
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(parallelReads)
	previous := make(chan struct{})
	close(previous)
	for _, segment := range binlogs.Segments {
		turn, done := previous, make(chan struct{})
		previous = done
		if groupCtx.Err() != nil {
			break
		}
		group.Go(func() error {
			key := r.key(binlogs.Timeline, segment.Key)
			var ahead bytes.Buffer
			if segment.Size <= aheadLimit {
				if err := r.get(groupCtx, key, &ahead); err != nil {
					return missing(key, err)
				}
			}
			return inTurn(groupCtx, turn, done, func() (err error) {
				if segment.Size <= aheadLimit {
					_, err = r.readSegment(key, &ahead, consume)
				} else {
					_, err = r.ReadSegment(groupCtx, binlogs.Timeline, segment, consume)
				}
				return err
			})
		})
	}
	return cmp.Or(group.Wait(), ctx.Err())
}
