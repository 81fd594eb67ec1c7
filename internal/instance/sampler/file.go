// SPDX-License-Identifier: Apache-2.0

package sampler

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"google.golang.org/protobuf/proto"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals/schema"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire/samples"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// fileVersion changes when an older manager would misread the file.
const fileVersion = 1

func filePath(paths layout.Paths) string {
	return filepath.Join(paths.Data, naming.DirManager, "signals")
}

// readHistory returns the stored history. With an error, it returns an empty one.
func readHistory(path string) (history, error) {
	empty := history{Window: signals.DefaultWindow}
	data, err := os.ReadFile(path) //nolint:gosec // a fixed name on the data volume
	if errors.Is(err, fs.ErrNotExist) {
		return empty, nil
	}
	if err != nil {
		return empty, fmt.Errorf("read the history: %w", err)
	}
	var file wire.SignalsFile
	if err := proto.Unmarshal(data, &file); err != nil {
		return empty, fmt.Errorf("decode %s: %w", path, err)
	}
	if file.GetVersion() != fileVersion {
		return empty, fmt.Errorf("%s has version %d, and this manager reads version %d", path, file.GetVersion(), fileVersion)
	}
	h := history{samples: samples.Decode(file.GetSamples(), 0), summaries: samples.Decode(file.GetSummaries(), 0)}
	if err := json.Unmarshal(file.GetState(), &h); err != nil {
		return empty, fmt.Errorf("decode %s: %w", path, err)
	}
	h.Window = min(max(h.Window, signals.MinWindow), signals.MaxWindow)
	return h, nil
}

func (h *history) encode() ([]byte, error) {
	state, err := json.Marshal(h)
	if err != nil {
		return nil, fmt.Errorf("encode the history: %w", err)
	}
	data, err := proto.Marshal(&wire.SignalsFile{
		Version: fileVersion, Samples: samples.Encode(h.samples), Summaries: samples.Encode(h.summaries), State: state,
	})
	if err != nil {
		return nil, fmt.Errorf("encode the history: %w", err)
	}
	return data, nil
}

// writeHistory replaces the file without syncing it, because losing it is harmless.
func writeHistory(path string, data []byte) error {
	if err := layout.ReplaceFile(path, data, 0o600); err != nil {
		_ = os.Remove(path + ".new") // a partial file would take the last space on a full volume
		return fmt.Errorf("write the history: %w", err)
	}
	return nil
}

// StoredSummaries returns the summaries on the volume, oldest first. They lack up to one window.
func StoredSummaries(paths layout.Paths) ([]signals.Sample, error) {
	h, err := readHistory(filePath(paths))
	return h.summaries, err
}

// readUsage starts the count again if the file is missing or damaged.
func readUsage(path string) (usage schema.Usage) {
	data, _ := os.ReadFile(path) //nolint:gosec // a fixed name on the data volume
	if json.Unmarshal(data, &usage) != nil {
		return schema.Usage{}
	}
	return usage
}

// writeUsage removes a file that it cannot replace, which could name an index that has been used since.
func writeUsage(path string, usage schema.Usage) error {
	data, err := json.Marshal(usage)
	if err == nil {
		err = writeHistory(path, data)
	}
	if err != nil {
		_ = os.Remove(path) // the first error says more
	}
	return err
}
