// SPDX-License-Identifier: Apache-2.0

package marker

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"sync"

	"github.com/keelson-dev/mysql-operator/internal/support/linux"
)

const (
	// slotSize allows a base set of about 5,000 UUIDs (41 bytes each). Each crash of a primary may add one (HA rule F13).
	slotSize   = 256 << 10
	slots      = 2
	headerSize = 24
	magic      = "KEELSON1"
	tempName   = ".new"
	dirMode    = 0o750
	fileMode   = 0o640
)

// ErrDamaged means that the file exists but neither slot is readable, so nothing is known about the volume.
var ErrDamaged = errors.New("marker is damaged")

// ErrNotStored means that a change could not be written to disk.
var ErrNotStored = errors.New("marker cannot be written")

// Store is the marker file of one instance. It is safe for concurrent use.
type Store struct {
	mu     sync.Mutex
	file   *os.File
	record Record
	found  bool
	seq    uint64
	slot   int // the slot that holds record
}

// Open opens the marker file at path, and creates an empty one at its full size if there is none. The error wraps
// ErrDamaged if the stored record is unreadable.
func Open(path string) (*Store, error) {
	if err := ensureFile(path); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(path, os.O_RDWR, fileMode) //nolint:gosec // the path is the pod's own layout
	if err != nil {
		return nil, fmt.Errorf("open marker: %w", err)
	}
	s := &Store{file: f, slot: slots - 1}
	if err := s.load(); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return s, nil
}

// Get returns the stored record. found is false if none has ever been stored.
func (s *Store) Get() (r Record, found bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.record.Clone(), s.found
}

// Update changes the record and returns once the change is on disk. change receives a copy of the record and returns
// the new one, or an error that Update returns unchanged. If the write fails (ErrNotStored), this process keeps the old
// record, but the next one may read the new record.
func (s *Store) Update(change func(Record) (Record, error)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	next, err := change(s.record.Clone())
	if err != nil {
		return err
	}
	if err := s.write(next); err != nil {
		return fmt.Errorf("%w: %w", ErrNotStored, err)
	}
	return nil
}

// Close closes the file.
func (s *Store) Close() error { return s.file.Close() }

func (s *Store) write(r Record) error {
	body, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if len(body) > slotSize-headerSize {
		return fmt.Errorf("record of %d bytes does not fit its slot", len(body))
	}
	slot, seq := (s.slot+1)%slots, s.seq+1
	buf := make([]byte, headerSize, headerSize+len(body))
	copy(buf, magic)
	binary.LittleEndian.PutUint64(buf[8:], seq)
	binary.LittleEndian.PutUint32(buf[16:], uint32(len(body))) //nolint:gosec // bounded by slotSize above
	buf = append(buf, body...)
	binary.LittleEndian.PutUint32(buf[20:], checksum(buf))
	if _, err := s.file.WriteAt(buf, int64(slot)*slotSize); err != nil {
		return err
	}
	if err := linux.SyncData(s.file); err != nil {
		return fmt.Errorf("sync: %w", err)
	}
	s.record, s.found, s.seq, s.slot = r, true, seq, slot
	return nil
}

// checksum covers the slot except for the checksum field.
func checksum(slot []byte) uint32 {
	castagnoli := crc32.MakeTable(crc32.Castagnoli)
	return crc32.Update(crc32.Checksum(slot[:20], castagnoli), castagnoli, slot[headerSize:])
}

func (s *Store) load() error {
	var written [slots]bool
	for slot := range slots {
		buf := make([]byte, slotSize)
		if _, err := s.file.ReadAt(buf, int64(slot)*slotSize); err != nil && !errors.Is(err, io.EOF) {
			return fmt.Errorf("read marker: %w", err)
		}
		written[slot] = [headerSize]byte(buf[:headerSize]) != [headerSize]byte{}
		seq, r, ok := decode(buf)
		if ok && (!s.found || seq > s.seq) {
			s.record, s.found, s.seq, s.slot = r, true, seq, slot
		}
	}
	// The very first write goes to slot 0. If only that slot was written and it is torn, no write has ever succeeded. In
	// every other case, either the slot before the torn one is valid or the file is damaged.
	if !s.found && written[1] {
		return ErrDamaged
	}
	return nil
}

func decode(buf []byte) (seq uint64, r Record, ok bool) {
	if string(buf[:8]) != magic {
		return 0, Record{}, false
	}
	length := int(binary.LittleEndian.Uint32(buf[16:]))
	if length > slotSize-headerSize {
		return 0, Record{}, false
	}
	buf = buf[:headerSize+length]
	if binary.LittleEndian.Uint32(buf[20:]) != checksum(buf) {
		return 0, Record{}, false
	}
	if err := json.Unmarshal(buf[headerSize:], &r); err != nil {
		return 0, Record{}, false
	}
	return binary.LittleEndian.Uint64(buf[8:]), r, true
}

// ensureFile creates the file under a temporary name and renames it, so that it is either complete or absent. It writes
// real zeros, because unwritten extents would need new metadata blocks at the first overwrite.
func ensureFile(path string) error {
	if _, err := os.Stat(path); err == nil {
		return nil
	} else if !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("find marker: %w", err)
	}
	if err := os.MkdirAll(filepath.Dir(path), dirMode); err != nil {
		return fmt.Errorf("create marker directory: %w", err)
	}
	if err := ReplaceSynced(path, make([]byte, slots*slotSize)); err != nil {
		return fmt.Errorf("create marker: %w", err)
	}
	return SyncDir(filepath.Dir(filepath.Dir(path)))
}

// ReplaceSynced replaces a file atomically and durably. A power failure leaves either the old or the new content.
func ReplaceSynced(path string, data []byte) error {
	if err := WriteSynced(path+tempName, data); err != nil {
		return err
	}
	if err := os.Rename(path+tempName, path); err != nil {
		return err
	}
	return SyncDir(filepath.Dir(path))
}

// WriteSynced writes a file and returns once its content is durable.
func WriteSynced(path string, data []byte) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, fileMode) //nolint:gosec // the pod's own layout
	if err != nil {
		return err
	}
	if _, err := f.Write(data); err != nil {
		return errors.Join(err, f.Close())
	}
	return errors.Join(f.Sync(), f.Close())
}

// SyncDir makes the directory's entries durable.
func SyncDir(dir string) error {
	f, err := os.Open(dir) //nolint:gosec // the path is the pod's own layout
	if err != nil {
		return fmt.Errorf("open directory to sync: %w", err)
	}
	if err := errors.Join(f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("sync directory %s: %w", dir, err)
	}
	return nil
}
