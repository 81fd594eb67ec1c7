// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// View is the state of the versions in a cluster.
type View struct {
	// Data is the version of the last running primary. It is zero if there was none.
	Data    version.MySQL
	Primary string
	// Opened is true if the primary of record has opened, and so holds every acknowledged write.
	Opened bool
	// LacksReplicas is true if it was elected and has applied every acknowledged write, but too few replicas can
	// follow it.
	LacksReplicas bool
	// Kept is the instance that keeps an earlier series as the way back.
	Kept      string
	Instances []Instance
}

// Instance is the state of one instance. Only Name is set if it is unreachable.
type Instance struct {
	Name string
	// Server is the version of its mysqld. Data is the version of its data, or zero if it has none.
	Server, Data version.MySQL
	Running      bool
	// Provisioning is true if it is empty or being cloned.
	Provisioning bool
	// Broken is the replication error that only a clone can repair, if it has one.
	Broken string
	// Replaced is true if the planner has decided to overwrite its data.
	Replaced bool
	// Approved is true if its pod has the revision of the spec, which requests this series and passed the preflight.
	Approved bool
	// Protected is true if only the user may discard its data.
	Protected bool
}

// Command is what the operator tells an instance.
type Command int

// The commands.
const (
	None Command = iota
	// Upgrade lets mysqld convert the data to its series.
	Upgrade
	// Discard empties the instance, after which the planner clones it.
	Discard
	// Keep is not sent. The instance waits for a pod with the series of its data.
	Keep
)

// Mismatched reports whether the instance needs a command before mysqld can start.
func (i Instance) Mismatched() bool {
	unknown := version.MySQL{}
	return i.Server != unknown && i.Data != unknown && !i.Server.Opens(i.Data)
}

// Plan returns the command that a mismatched instance gets as soon as it is safe, or None if its image is wrong.
func (v View) Plan(i Instance) Command {
	switch {
	case !i.Mismatched():
		return None
	case i.Name == v.Kept:
		return Keep
	case i.Server.Upgrades(i.Data) && (i.Server.Series() == v.Data.Series() || i.Approved && i.Server.Upgrades(v.Data)):
		return Upgrade
	case i.Server.CloneGroup() == v.Data.CloneGroup() && !i.Protected:
		return Discard
	}
	return None
}

// Next returns the command to send now, and its recipient. There is one at a time.
func (v View) Next() (Command, Instance) {
	for _, i := range v.Instances {
		if c := v.Plan(i); c == Upgrade && v.mayUpgrade(i) || c == Discard && v.mayDiscard(i) {
			return c, i
		}
	}
	return None, Instance{}
}

// mayUpgrade keeps the way back open for as long as possible: a replica is upgraded only while the primary can re-clone
// it, and the primary only if no instance can take over.
func (v View) mayUpgrade(i Instance) bool {
	switch {
	case i.Server.Series() == v.Data.Series():
		return true
	case i.Name != v.Primary:
		return v.primary().Running
	}
	return !slices.ContainsFunc(v.Instances, func(other Instance) bool { return !other.Mismatched() && !other.Provisioning })
}

// mayDiscard requires a primary that has all the data and can send it at once. One that needs this instance to open
// would otherwise stay closed forever.
func (v View) mayDiscard(i Instance) bool {
	p := v.primary()
	if !v.Opened && !v.LacksReplicas || !p.Running || p.Server.CloneGroup() != i.Server.CloneGroup() {
		return false
	}
	return !slices.ContainsFunc(v.Instances, func(other Instance) bool {
		return other.Provisioning && other.Server.CloneGroup() == p.Server.CloneGroup()
	})
}

func (v View) primary() Instance {
	if at := slices.IndexFunc(v.Instances, func(i Instance) bool { return i.Name == v.Primary }); at >= 0 {
		return v.Instances[at]
	}
	return Instance{}
}

// LacksDonor describes an empty or broken instance with a newer version that no working instance has, or returns "". It
// cannot be cloned, and the update would wait for it forever. A broken instance is described first, because an empty
// one may have lost its data to a clone that was to repair the same error.
func (v View) LacksDonor() string {
	unknown := func(i Instance) bool { return i.Server == version.MySQL{} }
	if !v.primary().Running || slices.ContainsFunc(v.Instances, unknown) {
		return ""
	}
	var empty string
	for _, i := range v.Instances {
		donor := func(o Instance) bool { return !o.needsClone() && o.Server.CloneGroup() == i.Server.CloneGroup() }
		switch {
		case !i.needsClone() || i.Server.Compare(v.Data) <= 0 || slices.ContainsFunc(v.Instances, donor):
		case !i.Provisioning:
			return i.Name + " cannot replicate with MySQL " + i.Server.String() + ": " + i.Broken
		case empty == "":
			empty = i.Name + " has no data, and no other instance has MySQL " + i.Server.String() + " to clone it from"
		}
	}
	return empty
}

func (i Instance) needsClone() bool { return i.Provisioning || i.Broken != "" }

// Floor returns the version whose data every later image must be able to use. It is that of the last running primary.
// A single instance has no donor, so its data counts from the moment when a newer mysqld may have touched it.
func (v View) Floor() version.MySQL {
	if len(v.Instances) == 1 && v.Instances[0].Data.Compare(v.Data) > 0 {
		return v.Instances[0].Data
	}
	return v.Data
}

// Supersedes reports whether the data can be used with the version of the primary's revision, but not with that of the
// last good revision. That is the case at the point of no return, and again if the primary role then returns to a
// replica that has not been upgraded. A version is zero if it is unknown.
func (v View) Supersedes(primary, lastGood version.MySQL) bool {
	data, unknown := v.Floor(), version.MySQL{}
	return data != unknown && lastGood != unknown && primary.Opens(data) && !lastGood.Opens(data)
}
