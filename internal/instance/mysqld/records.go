// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
)

// readRecord reads a file that holds what the manager has learned about mysqld in this pod.
func readRecord[T any](path string) (record T, exists bool) {
	text, err := os.ReadFile(path) //nolint:gosec // a path of the layout
	exists = err == nil && json.Unmarshal(text, &record) == nil
	return record, exists
}

func writeRecord(path string, record any) error {
	text, err := json.Marshal(record)
	if err == nil {
		err = layout.ReplaceFile(path, text, fileMode)
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", filepath.Base(path), err)
	}
	return nil
}
