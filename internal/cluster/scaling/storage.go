// SPDX-License-Identifier: Apache-2.0

package scaling

import (
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// Storage records spec.storage and the changes to it that need new volumes. Volumes are compared with the spec only
// after such a change. Otherwise an operator upgrade would replace adopted and automatically expanded volumes.
type Storage struct {
	Size int64
	// Class is empty for the default StorageClass.
	Class string
	// ShrinkFrom is the size before it was lowered, or 0 if no volume has to shrink.
	ShrinkFrom int64
	// ClassChanged is true if the StorageClass has ever changed.
	ClassChanged bool
	// Generation identifies the last such change.
	Generation int64
}

// storage returns the stored record with the current spec applied.
func (v View) storage() Storage {
	s, spec := v.State.Storage, v.Storage
	if s.Size == 0 {
		return Storage{Size: spec.Size, Class: spec.Class}
	}
	// The autopilot changes the class without a new generation of the spec.
	spec.Generation = max(spec.Generation, s.Generation+1)
	if spec.Size < s.Size {
		s.ShrinkFrom, s.Generation = max(s.ShrinkFrom, s.Size), spec.Generation
	}
	if spec.Class != s.Class {
		s.ClassChanged, s.Generation = true, spec.Generation
	}
	s.Size, s.Class = spec.Size, spec.Class
	larger := slices.ContainsFunc(v.below(v.count()), func(i planner.Instance) bool { return s.outdated(i, v.Volumes[i.Name]) })
	if s.Size >= s.ShrinkFrom || !larger && v.State.Phase == Idle {
		s.ShrinkFrom = 0
	}
	return s
}

// outdated reports whether a volume predates a change and does not match it. A PVC that the operator created for the
// change is never outdated; if an admission webhook modifies PVCs, it would otherwise be replaced forever.
func (s Storage) outdated(i planner.Instance, volume Volume) bool {
	switch {
	case volume.UID == "" || volume.Generation == s.Generation:
		return false
	case s.ShrinkFrom > 0 && volume.Size > s.Size:
		return true
	case s.Class == "":
		// The default class is not resolved. Only a PVC that may be waiting for a mistyped class is replaced.
		return s.ClassChanged && i.Unbound
	}
	return s.ClassChanged && volume.Class != s.Class
}

// Outdated returns the instances whose volume does not match a change to spec.storage.
func (v View) Outdated() []string {
	var names []string
	storage := v.storage()
	for _, i := range v.below(v.count()) {
		if storage.outdated(i, v.Volumes[i.Name]) {
			names = append(names, i.Name)
		}
	}
	return names
}

// fitPercent is how full a smaller volume may be. It is the usage at which automatic expansion begins.
const fitPercent = 80

// used returns the highest usage that a member of the in-sync set reports, or 0 if none does.
func (v View) used() int64 {
	var most int64
	for _, m := range v.Cluster.HA.InSync {
		most = max(most, v.Volumes[m.Name].Used)
	}
	return most
}

// whyTooSmall returns why the data does not fit into the lowered size, or "".
func (v View) whyTooSmall() string {
	const percent, mebibyte = 100, 1 << 20
	s, used := v.storage(), v.used()
	if s.ShrinkFrom == 0 || used < s.Size/percent*fitPercent {
		return ""
	}
	return fmt.Sprintf("the data would not fit: %dMi are in use, and a new volume may be at most %d%% full; "+
		"set storage.size to at least %dMi, or free space", used/mebibyte, fitPercent, used/fitPercent*percent/mebibyte+1)
}

// NewVolume describes the PVC for an instance that has none.
type NewVolume struct {
	Size int64
	// Class overrides the StatefulSet's StorageClass if ClassChanged is true.
	Class        string
	ClassChanged bool
	// Generation is the value for Volume.Generation.
	Generation int64
}

// NewVolume returns the PVC to create. largest is the size of the largest existing volume, which a clone fits into.
func (v View) NewVolume(largest int64) NewVolume {
	s := v.storage()
	out := NewVolume{Size: largest, Class: s.Class, ClassChanged: s.ClassChanged, Generation: s.Generation}
	switch {
	case v.whyTooSmall() != "":
		out.Generation = 0 // it must still be replaced if the data comes to fit
	case s.ShrinkFrom > 0:
		out.Size = s.Size
	case largest == 0 || len(v.Outdated()) > 0:
		out.Size = max(largest, s.Size) // the old StorageClass may not allow expansion
	}
	return out
}
