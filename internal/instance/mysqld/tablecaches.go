// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// StoreTableCaches makes sizes the upper bounds of the table caches for the rest of the pod's life.
func StoreTableCaches(p layout.Paths, sizes mycnf.TableCaches) error {
	text, err := json.Marshal(sizes)
	if err == nil {
		err = layout.ReplaceFile(p.TableCaches(), text, fileMode)
	}
	if err != nil {
		return fmt.Errorf("record the sizes of the table caches: %w", err)
	}
	return nil
}

// storedTableCaches returns zeros if there is no record.
func storedTableCaches(p layout.Paths) (sizes mycnf.TableCaches) {
	if text, err := os.ReadFile(p.TableCaches()); err == nil {
		_ = json.Unmarshal(text, &sizes) // the file is replaced as a whole
	}
	return sizes
}
