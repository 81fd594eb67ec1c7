// SPDX-License-Identifier: Apache-2.0

package instanceop

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/resize"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// leastNodeDisk is assumed for the disk of a node, whose size only the instance knows.
const leastNodeDisk = 8 << 30

// SettingsRequest returns the request that gives a running instance the settings of a cluster, with the corrections
// that its manager needs. memory is the size for mysqld, or 0 to keep it.
func SettingsRequest(cluster *mysqlv1.MySQLCluster, pod *corev1.Pod, reported *wire.Snapshot, memory int64) (*wire.SettingsRequest, error) {
	settings := resources.Settings(cluster)
	if release, err := version.ParseMySQL(reported.GetMysqlVersion()); err == nil && mycnf.NeedsCorrections(reported.GetManagerVersion()) {
		size := resize.Requested(pod)
		in := mycnf.Input{
			Settings: settings, Version: release, MemoryLimit: cmp.Or(memory, resize.Memory(size)), Unenforced: size.Limits.Memory().IsZero(),
		}
		if slices.ContainsFunc(pod.Spec.Volumes, isTmpOnNode) {
			in.TmpSize = leastNodeDisk
		}
		settings = mycnf.Corrected(in)
	}
	text, err := json.Marshal(settings)
	if err != nil {
		return nil, fmt.Errorf("write MySQL settings: %w", err)
	}
	return &wire.SettingsRequest{Settings: string(text), MemoryBytes: memory}, nil
}

func isTmpOnNode(v corev1.Volume) bool {
	return v.Name == naming.VolumeTmp && v.EmptyDir != nil && v.EmptyDir.Medium == corev1.StorageMediumDefault
}
