// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/support/linux"
)

// Identity identifies a server: the incarnation of its datadir, and how often its server_uuid has changed.
type Identity struct {
	Incarnation string
	UUIDs       uint32
	// Converting is true while the datadir may still be of the previous series.
	Converting bool
}

// incarnationBytes yields 24 hexadecimal digits, which fill a server_uuid except for the counter.
const incarnationBytes = 12

// NewIncarnation returns a random ID for a new datadir.
func NewIncarnation() string {
	b := make([]byte, incarnationBytes)
	_, _ = rand.Read(b) // it never fails
	return hex.EncodeToString(b)
}

// UUID returns the server_uuid: the incarnation followed by the counter, so that a GTID identifies its incarnation (HA
// rule F6).
func (i Identity) UUID() string {
	s := i.Incarnation + fmt.Sprintf("%08x", i.UUIDs)
	if len(s) != 2*incarnationBytes+8 {
		return "" // not a valid incarnation; mysqld rejects the empty UUID
	}
	return strings.Join([]string{s[:8], s[8:12], s[12:16], s[16:20], s[20:]}, "-")
}

// UUIDCounter returns the counter of a server_uuid that Identity.UUID produced, or 0 if it cannot be parsed.
func UUIDCounter(uuid string) uint32 {
	n, _ := strconv.ParseUint(uuid[max(0, len(uuid)-8):], 16, 32) // 0 on error
	return uint32(n)
}

// ServerID returns the server_id, which changes with the UUID. A receiver drops events that carry its own server_id,
// and the source tracks acknowledgements by it (HA rules F6, C13).
func (i Identity) ServerID() uint32 {
	if id := crc32.ChecksumIEEE([]byte(i.UUID())); id > 0 {
		return id
	}
	return 1
}

// WriteAuto writes the identity to the datadir's auto.cnf. Call it before the server starts.
func WriteAuto(datadir string, id Identity) error {
	path := filepath.Join(datadir, "auto.cnf")
	content := "[auto]\nserver-uuid=" + id.UUID() + "\n"
	if old, err := os.ReadFile(path); err == nil && string(old) == content { //nolint:gosec // the pod's own layout
		return nil
	}
	if err := marker.ReplaceSynced(path, []byte(content)); err != nil {
		return fmt.Errorf("write auto.cnf: %w", err)
	}
	return nil
}

// SyncVolume makes everything on the volume that holds path durable.
func SyncVolume(path string) error {
	f, err := os.Open(path) //nolint:gosec // the pod's own layout
	if err != nil {
		return fmt.Errorf("open volume: %w", err)
	}
	return errors.Join(Sync(f), f.Close())
}

// Sync makes everything on the volume of an open file durable. The kernel reports a failed write once per open file,
// and not at all to files opened after the error was first reported.
func Sync(f *os.File) error {
	if err := linux.SyncFileSystem(f); err != nil {
		return fmt.Errorf("sync volume: %w", err)
	}
	return nil
}
