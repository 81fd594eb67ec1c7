// SPDX-License-Identifier: Apache-2.0

package layout

import (
	"fmt"
	"os"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Peers lists the cluster's other instances. The TLS Secret has a certificate for each of them, whereas the marker
// omits those that are down or still being cloned.
func (p Paths) Peers(self string) ([]string, error) {
	entries, err := os.ReadDir(p.TLS)
	if err != nil {
		return nil, fmt.Errorf("list the instances: %w", err)
	}
	var names []string
	for _, entry := range entries {
		name, isCertificate := strings.CutSuffix(entry.Name(), naming.CertKey(""))
		if isCertificate && entry.Name() != naming.KeyCACert && name != self {
			names = append(names, name)
		}
	}
	return names, nil
}
