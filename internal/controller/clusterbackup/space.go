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
	c = s.judgeSpace(*v)
	// A running backup takes the room that was kept for it, and its retention frees space only at the end.
	if found && len(s.backups.InPhase(mysqlv1.OperationRunning)) > 0 && c.Reason == mysqlv1.ReasonBackupSpaceLow {
		return stored, true
	}
	return s.withShortenedRetention(c), true
}

// withShortenedRetention adds that backups have yielded, until the recoverable range covers retentionDays again. The
// condition stays True if there is room by now, because the user can do no more.
func (s *state) withShortenedRetention(c kube.Condition) kube.Condition {
	from, _ := s.recoverableRange()
	covered := from != nil && !from.After(spec.WindowStart(s.settings, s.now))
	if covered || s.storagePVC() == nil || len(s.backups.Yielded(s.settings, s.now)) == 0 {
		return c
	}
	c.Message = fmt.Sprintf("the oldest scheduled backups were deleted for lack of space, so restores reach back less far than "+
		"retentionDays (%d) asks for (see status.backup.recoverableFrom); %s", s.settings.RetentionDays, c.Message)
	if c.Status == metav1.ConditionFalse {
		c.Reason = mysqlv1.ReasonRetentionShortened
	}
	return c
}

// binlogsCrowdOutBackup reports whether the binlogs after the last full backup have taken half of the room that two
// full backups leave on the default PVC. They cannot yield, so with all of it taken, neither backups nor the
// archive would work again.
func (s *state) binlogsCrowdOutBackup() bool {
	v, last := s.ownVolume(), s.lastFull()
	if v == nil || last == nil || !s.evidence.follows(last) {
		return false
	}
	room := v.Bytes - 2*s.nextFullSize()
	return room > 0 && s.evidence.TailBytes > room/2
}

// lastFullSize is zero if it is unknown.
func (s *state) lastFullSize() (size resource.Quantity) {
	if last := s.lastFull(); last != nil {
		size, _ = resource.ParseQuantity(last.Status.Size)
	}
	return size
}

// nextFullSize allows for a full backup that is a quarter larger than the last. A snapshot is not on the volume.
func (s *state) nextFullSize() int64 {
	if last := s.lastFull(); last == nil || last.Status.VolumeSnapshot != "" {
		return 0
	}
	size := s.lastFullSize()
	return size.Value() + size.Value()/4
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

func (s *state) judgeSpace(v task.Volume) kube.Condition {
	const t = mysqlv1.ConditionBackupSpaceAvailable
	size, what := s.lastFullSize(), "binlogs and backups"
	if s.lastFull() != nil {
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
		return isFalse(t, mysqlv1.ReasonBackupInodesLow, fmt.Sprintf("the volume of %s is running out of inodes; %s", path, s.spaceRemedy()))
	case v.FreeBytes < need.bytes:
		return isFalse(t, mysqlv1.ReasonBackupSpaceLow,
			fmt.Sprintf("the volume of %s has too little free space for %s; %s", path, what, s.spaceRemedy()))
	}
	return kube.Condition{
		Type: t, Status: metav1.ConditionTrue, Reason: mysqlv1.ReasonBackupFits,
		Message: fmt.Sprintf("the volume of %s has room for the next full backup", path),
	}
}

func (s *state) spaceRemedy() string {
	const others = ", lower spec.backup.retentionDays, or use object storage"
	pvc := s.storagePVC()
	if pvc == nil || pvc.Labels[naming.LabelBackupOf] == "" {
		return "expand the volume" + others
	}
	size := pvc.Spec.Resources.Requests.Storage().String()
	switch {
	case s.pvcRefusal != "":
		return "the PVC cannot grow (" + s.pvcRefusal + "); correct that" + others
	case s.isExpanding():
		return fmt.Sprintf("it is being expanded to %s; if that does not finish, see the events of PVC %s", size, pvc.Name)
	case s.ownVolume() == nil:
		return "the PVC shares a larger file system, so free space on that" + others
	}
	return "set spec.backup.volumeSize to more than " + size + others
}
