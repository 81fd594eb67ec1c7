// SPDX-License-Identifier: Apache-2.0

package assets

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

const snapshotterComponent = "snapshotter"

// SnapshotCRDs returns the files of the VolumeSnapshot CRDs in the module cache, in the snapshot controller's version.
func (b Builder) SnapshotCRDs(ctx context.Context) ([]string, error) {
	cmd := exec.CommandContext(ctx, "go", "mod", "download", "-json", "github.com/kubernetes-csi/external-snapshotter/client/v8")
	cmd.Dir, cmd.Env, cmd.Stderr = b.source(component{name: snapshotterComponent}), append(os.Environ(), "GOWORK=off"), b.Progress
	var module struct{ Dir string }
	out, err := cmd.Output()
	if err == nil {
		err = json.Unmarshal(out, &module)
	}
	if err != nil {
		return nil, fmt.Errorf("download the VolumeSnapshot CRDs: %w: %s", err, out)
	}
	return filepath.Glob(filepath.Join(module.Dir, "config", "crd", "snapshot.storage.k8s.io_*.yaml"))
}
