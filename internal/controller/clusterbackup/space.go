// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	// maxByteReserve and maxInodeReserve keep a large shared export from being reported while it has room for weeks. The
	// inodes last two days at one segment a second.
	maxByteReserve  = 10 << 30
	maxInodeReserve = 200_000
)

// spaceNeed is what must be free on a backup volume.
type spaceNeed struct{ bytes, inodes int64 }

// neededSpace returns room for a full backup that is a quarter larger than the last, and a reserve for the binlogs
// that are archived until a user has acted.
func neededSpace(v task.Volume, lastFull int64) spaceNeed {
	reserve := min(v.Bytes/10, max(lastFull, maxByteReserve))
	return spaceNeed{bytes: lastFull + lastFull/4 + reserve, inodes: min(v.Inodes/5, maxInodeReserve)}
}

// backupSpaceAvailable applies to a storage path on a volume. It keeps the stored condition while nothing is measured.
func (s *state) backupSpaceAvailable() (c kube.Condition, applies bool) {
	const t = mysqlv1.ConditionBackupSpaceAvailable
	location, err := spec.ParseLocation(string(s.settings.StoragePath))
	if err != nil || location.Scheme != spec.SchemeLocal && location.Scheme != spec.SchemeNFS {
		return c, false
	}
	stored, found := s.storedCondition(t)
	v := s.volume()
	if v == nil {
		return stored, found
	}
	c = s.judgeSpace(*v, location)
	// A running backup takes the room that was kept for it, and its retention frees space only at the end.
	if found && len(s.backups.InPhase(mysqlv1.OperationRunning)) > 0 && c.Reason == mysqlv1.ReasonBackupSpaceLow {
		return stored, true
	}
	return c, true
}

// volume returns the latest measurement of the storage path, or nil. A pod may still work on the previous path.
func (s *state) volume() *task.Volume {
	for _, v := range []*task.Volume{s.archiver.Status.Volume, s.inspectedVolume} {
		if v != nil && spec.SamePath(mysqlv1.StoragePath(v.Path), s.settings.StoragePath) {
			return v
		}
	}
	return nil
}

func (s *state) judgeSpace(v task.Volume, location spec.Location) kube.Condition {
	const t = mysqlv1.ConditionBackupSpaceAvailable
	var size resource.Quantity
	what := "binlogs and backups"
	if last := s.lastFull(); last != nil {
		size, _ = resource.ParseQuantity(last.Status.Size) // without a size, only the reserve counts
		what = "the next full backup (the last has " + size.String() + ") and the binlogs"
	}
	need := neededSpace(v, size.Value())
	if s.condition(t).Status == metav1.ConditionFalse {
		// Without this margin, the condition would change with each small write and deletion.
		need = spaceNeed{bytes: need.bytes + need.bytes/10, inodes: need.inodes + need.inodes/10}
	}
	path := s.settings.StoragePath
	switch {
	case v.FreeInodes < need.inodes:
		return isFalse(t, mysqlv1.ReasonBackupInodesLow, fmt.Sprintf("the volume of %s is running out of inodes; %s", path, s.spaceRemedy(location)))
	case v.FreeBytes < need.bytes:
		return isFalse(t, mysqlv1.ReasonBackupSpaceLow,
			fmt.Sprintf("the volume of %s has too little free space for %s; %s", path, what, s.spaceRemedy(location)))
	}
	return kube.Condition{
		Type: t, Status: metav1.ConditionTrue, Reason: mysqlv1.ReasonBackupFits,
		Message: fmt.Sprintf("the volume of %s has room for the next full backup", path),
	}
}

func (s *state) spaceRemedy(location spec.Location) string {
	remedy := "expand the volume"
	if location.Scheme == spec.SchemeLocal && location.Host == naming.BackupPVC(s.cluster.Name) {
		remedy = "increase spec.backup.volumeSize from " + s.settings.VolumeSize.String()
	}
	return remedy + ", lower spec.backup.retentionDays, or use object storage"
}
