// SPDX-License-Identifier: Apache-2.0

package layout

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// ReadSettings returns the user's MySQL settings.
func (p Paths) ReadSettings() (mycnf.Settings, error) {
	var settings mycnf.Settings
	text, err := os.ReadFile(p.Settings())
	if err == nil {
		err = json.Unmarshal(text, &settings)
	}
	if err != nil {
		return settings, fmt.Errorf("read the settings: %w", err)
	}
	return settings, nil
}
