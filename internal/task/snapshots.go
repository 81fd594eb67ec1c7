// SPDX-License-Identifier: Apache-2.0

package task

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"time"
)

// Stages of a backup with the method plan.Snapshot, and of its restore.
const (
	// StageSnapshotting asks the operator for a VolumeSnapshot of Status.Donor.
	StageSnapshotting = "Snapshotting"
	// StageAwaitingSnapshot means that the snapshot has been taken, and is not ready to use yet.
	StageAwaitingSnapshot = "AwaitingSnapshot"
	// StageRecovering is the crash recovery of a volume that was provisioned from a snapshot.
	StageRecovering = "Recovering"
)

// Snapshots is what the operator tells a pod about the VolumeSnapshots of its namespace. Backup pods have no access to
// the API server, so it is an annotation of the pod, which the kubelet keeps current in Task.SnapshotsFile.
type Snapshots struct {
	// Usable are the names of those that exist and have not failed.
	Usable []string `json:"usable,omitempty"`
	// Listed is set for a pod that may read the list much later. A backup that is newer may be missing from Usable.
	Listed time.Time `json:"listed,omitzero"`
	// Mounted is the one that the work volume was provisioned from.
	Mounted string `json:"mounted,omitempty"`
	// Rejected has the cause for each that an earlier pod of the same restore could not use.
	Rejected map[string]string `json:"rejected,omitempty"`
	// Own is the one that was created for the pod's backup.
	Own *SnapshotState `json:"own,omitempty"`
}

// SnapshotState is the state of one VolumeSnapshot.
type SnapshotState struct {
	Name string `json:"name"`
	// UID is empty if it does not exist or is being deleted.
	UID string `json:"uid,omitempty"`
	// Taken is true once it has a creation time. Later writes to the volume are not in it.
	Taken bool  `json:"taken,omitempty"`
	Ready bool  `json:"ready,omitempty"`
	Size  int64 `json:"size,omitempty"`
	// Error is the last error of the snapshot controller, which keeps retrying.
	Error string `json:"error,omitempty"`
}

// SnapshotRequest ends a restore or a drill that must be started again on a volume from a VolumeSnapshot.
type SnapshotRequest struct {
	Name string `json:"name"`
	// Rejection is why Snapshots.Mounted could not be used, if it was tried.
	Rejection string `json:"rejection,omitempty"`
}

// Encode returns the value of the annotation.
func (s Snapshots) Encode() string {
	text, _ := json.Marshal(s) //nolint:errchkjson // only a time after the year 9999 fails
	return string(text)
}

// DecodeSnapshots reads what Encode wrote. Without a text, the operator has not listed the snapshots yet, and the
// result is that of a listing before any backup.
func DecodeSnapshots(text string) (s Snapshots, err error) {
	if text == "" {
		return Snapshots{Listed: time.Unix(0, 0)}, nil
	}
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		return Snapshots{}, fmt.Errorf("decode the list of VolumeSnapshots: %w", err)
	}
	return s, nil
}

// ReadSnapshots reads Task.SnapshotsFile, which may be empty.
func ReadSnapshots(file string) (Snapshots, error) {
	if file == "" {
		return DecodeSnapshots("")
	}
	text, err := os.ReadFile(file) //nolint:gosec // a volume of the pod
	if err != nil {
		return Snapshots{}, fmt.Errorf("read the list of VolumeSnapshots: %w", err)
	}
	return DecodeSnapshots(string(text))
}

// WhyUnusable returns why the snapshot of a backup that was completed at a time cannot be restored, or "".
func (s Snapshots) WhyUnusable(name string, completed time.Time) string {
	switch cause := s.Rejected[name]; {
	case cause != "":
		return cause
	case slices.Contains(s.Usable, name), !s.Listed.IsZero() && completed.After(s.Listed):
		return ""
	}
	return "it has been deleted, has failed, or is in another namespace"
}
