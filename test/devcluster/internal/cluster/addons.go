// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"bytes"
	"embed"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"text/template"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/components"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/layout"
)

//go:embed manifests
var manifests embed.FS

// enableAddons links the programs of optional add-ons into the cluster. An add-on stays enabled until the cluster is
// purged.
func enableAddons(c layout.Cluster, programs []string) error {
	for _, program := range programs {
		link := components.AddonPath(c, filepath.Base(program))
		if err := os.Remove(link); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("enable add-on: %w", err)
		}
		if err := os.Symlink(program, link); err != nil {
			return fmt.Errorf("enable add-on: %w", err)
		}
	}
	return nil
}

// renderAddons returns the manifests of the add-ons. Those of metrics-server are included only if it is enabled: an
// APIService without a server would block the deletion of namespaces.
func renderAddons(c layout.Cluster, pause string) (string, error) {
	ca, err := os.ReadFile(c.Path("pki", "ca.crt"))
	if err != nil {
		return "", fmt.Errorf("read CA certificate: %w", err)
	}
	t, err := template.ParseFS(manifests, "manifests/addons.yaml", "manifests/strict.yaml")
	if err != nil {
		return "", fmt.Errorf("parse manifests: %w", err)
	}
	enabled := func(program string) bool {
		_, err := os.Stat(components.AddonPath(c, program))
		return err == nil
	}
	values := map[string]any{
		"Strict": c.Strict(), "Pause": pause,
		"DNS": c.DNSService().String(), "Plane": c.PlaneAddress().String(),
		"CA": base64.StdEncoding.EncodeToString(ca), "CSI": components.CSIName,
		"Metrics": enabled(components.AddonMetricsServer), "Snapshots": enabled(components.SnapshotController),
	}
	var out bytes.Buffer
	if err := t.Option("missingkey=error").Execute(&out, values); err != nil {
		return "", fmt.Errorf("render manifests: %w", err)
	}
	return out.String(), nil
}
