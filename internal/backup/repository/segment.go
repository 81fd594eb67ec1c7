// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"bufio"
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

	"github.com/klauspost/compress/zstd"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
)

const (
	// skippableMagic begins a zstd frame that decompressors ignore. The header is stored in one, so that `zstd -d`
	// turns a segment into a plain binlog file.
	skippableMagic = 0x184D2A50
	maxHeader      = 16 << 20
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
func (w *SegmentWriter) Put(ctx context.Context, header plan.SegmentHeader, binlog io.Reader) error {
	w.written++
	name := segmentName{Sequence: w.written, run: w.run}
	_, err := w.repo.putSegment(ctx, newSegment{
		timeline: w.timeline, name: name, header: header, keys: w.repo.keys, workDir: w.workDir,
		compress: func(to io.Writer) error {
			w.encoder.Reset(to)
			_, err := io.Copy(w.encoder, binlog)
			return errors.Join(err, w.encoder.Close())
		},
	})
	return err
}

// newSegment is a segment to be stored. Of its name, only the run and the sequence numbers are set.
type newSegment struct {
	timeline string
	name     segmentName
	header   plan.SegmentHeader
	keys     Keys
	workDir  string
	// compress writes the compressed binlog file.
	compress func(to io.Writer) error
}

func (r *Repository) putSegment(ctx context.Context, s newSegment) (_ plan.Segment, err error) {
	file, err := createUnnamed(s.workDir)
	if err != nil {
		return plan.Segment{}, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	digest := sha256.New()
	if err = s.encode(io.MultiWriter(file, digest)); err == nil {
		s.name.Size, err = file.Seek(0, io.SeekCurrent)
	}
	if err != nil {
		return plan.Segment{}, fmt.Errorf("write segment file: %w", err)
	}
	s.name.Last, s.name.digest = s.header.Last, hex.EncodeToString(digest.Sum(nil))[:digestLength]
	s.name.Key = s.name.String() + s.keys.suffix()
	return s.name.Segment, r.store.Put(ctx, r.key(s.timeline, s.name.Key), file, s.name.Size)
}

// createUnnamed returns a file whose space is freed however the process ends.
func createUnnamed(directory string) (*os.File, error) {
	file, err := os.CreateTemp(directory, "segment-")
	if err != nil {
		return nil, fmt.Errorf("create segment file: %w", err)
	}
	if err := os.Remove(file.Name()); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

func (s *newSegment) encode(to io.Writer) error {
	s.header.Format = plan.FormatVersion
	text, err := json.Marshal(s.header)
	if err != nil {
		return err
	}
	s.name.check = headerCheck(text)
	out, err := s.keys.encrypt(to)
	if err != nil {
		return err
	}
	frame := binary.LittleEndian.AppendUint32(nil, skippableMagic)
	frame = binary.LittleEndian.AppendUint32(frame, uint32(len(text))) //nolint:gosec // a header is far below 4 GiB
	if _, err := out.Write(append(frame, text...)); err != nil {
		return err
	}
	return errors.Join(s.compress(out), out.Close())
}

// ReadSegment passes the binlog file of a segment to consume, which may be nil, and returns the header. The checksum is
// verified at the end, so the caller must discard what consume produced if there is an error. If compaction has
// replaced the segment, the error is a plan.MergedError.
func (r *Repository) ReadSegment(
	ctx context.Context, timeline string, segment plan.Segment, consume func(binlog io.Reader) error,
) (plan.SegmentHeader, error) {
	key := r.key(timeline, segment.Key)
	body, err := r.store.Get(ctx, key)
	if errors.Is(err, objectstore.ErrNotFound) && !segment.Merged() {
		err = cmp.Or(r.findReplacement(ctx, timeline, segment), err)
	}
	if err != nil {
		return plan.SegmentHeader{}, missing(key, err)
	}
	defer func() { _ = body.Close() }() // the checksum proves that all was read
	if consume != nil || !segment.Merged() {
		return r.readSegment(key, body, consume)
	}
	// The name has a checksum of the header, so that a search need not download the rest.
	if header, err := r.decodeSegment(key, body, nil); err == nil {
		return header, nil
	}
	// Only the checksum of the whole object tells corruption from a wrong key and a failed transfer.
	return r.ReadSegment(ctx, timeline, segment, func(io.Reader) error { return nil })
}

// findReplacement returns a plan.MergedError if a merged segment covers one that does not exist.
func (r *Repository) findReplacement(ctx context.Context, timeline string, gone plan.Segment) error {
	for segment, err := range r.segments(ctx, timeline, runOf(gone), gone.Sequence-plan.MaxMerged) {
		if err != nil || segment.Sequence > gone.Sequence {
			return err
		}
		if segment.Merged() && segment.End() >= gone.Sequence {
			return plan.MergedError{Into: segment}
		}
	}
	return nil
}

func (r *Repository) readSegment(key string, body io.Reader, consume func(io.Reader) error) (plan.SegmentHeader, error) {
	digest := sha256.New()
	stored := bufio.NewReader(io.TeeReader(body, io.MultiWriter(digest, cmp.Or(r.segmentCounter, io.Discard))))
	header, decodeErr := r.decodeSegment(key, stored, consume)
	// The checksum comes first: it tells corruption from a wrong key and from an error of the consumer.
	if _, err := io.Copy(io.Discard, stored); err != nil {
		return header, fmt.Errorf("read %s from %s: %w", key, r.store, err)
	}
	if name, _ := parseSegment(key); hex.EncodeToString(digest.Sum(nil))[:digestLength] != name.digest {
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
	if name, _ := parseSegment(key); name.Merged() && name.check != headerCheck(text) {
		return header, corrupt(key, errors.New("its header does not match its name"))
	}
	err := decode(key, text, &header)
	return header, err
}
