// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
)

// store holds this instance's copy of the ledger. It is in the data directory, like the rows whose keys it has.
type store struct {
	paths layout.Paths
	mu    sync.Mutex
}

// decode returns an empty ledger for one that is missing, damaged or of other data. The comparison then starts over.
func decode(cluster string, text []byte) *ledger {
	l := &ledger{}
	if json.Unmarshal(text, l) != nil || l.Cluster != cluster {
		return &ledger{Cluster: cluster}
	}
	return l
}

// exchange stores a ledger if it is newer than the stored one, and returns the newer one.
func (s *store) exchange(cluster string, offered []byte) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	path := filepath.Join(s.paths.Datadir(), "keelson-verification.json")
	stored, _ := os.ReadFile(path) //nolint:gosec // see decode
	if decode(cluster, offered).compare(decode(cluster, stored)) <= 0 {
		return stored, nil
	}
	if err := marker.ReplaceSynced(path, offered); err != nil {
		return offered, fmt.Errorf("store the ledger: %w", err)
	}
	return offered, nil
}
