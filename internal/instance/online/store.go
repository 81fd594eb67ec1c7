// SPDX-License-Identifier: Apache-2.0

package online

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

const fileMode = 0o644

// saved is the copy of the applied settings on the data volume. After a node reboot the init container runs again and
// installs the settings that the pod was created with, so the copy in memory is not enough.
type saved struct {
	// PodUID keeps a later pod, which has its own settings, from using the file.
	PodUID   string          `json:"podUID"`
	Settings json.RawMessage `json:"settings"`
}

func savedPath(paths layout.Paths) string {
	return filepath.Join(paths.Data, naming.DirManager, "online-settings.json")
}

// Restore reinstalls the settings that were applied earlier in this pod. Call it before mysqld starts.
func Restore(paths layout.Paths, podUID string) error {
	text, err := os.ReadFile(savedPath(paths))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var s saved
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	if err == nil && s.PodUID == podUID {
		err = layout.ReplaceFile(paths.Settings(), s.Settings, fileMode)
	}
	if err != nil {
		return fmt.Errorf("restore the settings that were applied online: %w", err)
	}
	return nil
}

// store makes settings those of every later start of mysqld in this pod.
func store(paths layout.Paths, podUID string, settings mycnf.Settings) error {
	text, err := json.Marshal(settings)
	if err != nil {
		return fmt.Errorf("encode the settings: %w", err)
	}
	record, err := json.Marshal(saved{PodUID: podUID, Settings: text})
	if err == nil {
		err = marker.ReplaceSynced(savedPath(paths), record)
	}
	if err == nil {
		err = layout.ReplaceFile(paths.Settings(), text, fileMode)
	}
	if err != nil {
		return fmt.Errorf("store the settings: %w", err)
	}
	return nil
}
