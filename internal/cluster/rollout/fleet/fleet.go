// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"cmp"
	"slices"
	"time"
)

// Lifetime is how long an admission lasts. It bridges the short waits between the instances of a cluster.
const Lifetime = 2 * time.Minute

// State is what the update of a cluster is doing.
type State int

const (
	// Blocked means that it waits for something in its own cluster, such as the maintenance window.
	Blocked State = iota
	// Queued means that it waits only for an admission.
	Queued
	// Updating means that an instance is being restarted or is soaking.
	Updating
	// Failed means that it was rolled back, or is being rolled back.
	Failed
)

// Cluster is a cluster whose update is unfinished.
type Cluster struct {
	// Name includes the namespace.
	Name      string
	State     State
	Admission Admission
}

// Admission is the stored decision on a cluster.
type Admission struct {
	// Until is the time until which the cluster may begin restarts.
	Until time.Time
	// StoppedBy names the cluster that has failed.
	StoppedBy string
}

// Decide returns the admissions that must change, by cluster, so that at most limit clusters are updated at a time.
func Decide(now time.Time, limit int, clusters []Cluster) map[string]Admission {
	// A cluster that has let an admission expire goes last. Otherwise it could take every admission and use none.
	clusters = slices.SortedFunc(slices.Values(clusters), func(a, b Cluster) int {
		return cmp.Or(a.Admission.Until.Compare(b.Admission.Until), cmp.Compare(a.Name, b.Name))
	})
	if at := slices.IndexFunc(clusters, func(c Cluster) bool { return c.State == Failed }); at >= 0 {
		return stop(clusters, clusters[at].Name)
	}
	for _, c := range clusters {
		if c.State == Updating || now.Before(c.Admission.Until) {
			limit--
		}
	}
	return admit(now, limit, clusters)
}

// stop withdraws all admissions.
func stop(clusters []Cluster, failed string) map[string]Admission {
	changes := map[string]Admission{}
	for _, c := range clusters {
		if c.State != Failed && c.Admission.StoppedBy != failed {
			changes[c.Name] = Admission{StoppedBy: failed}
		}
	}
	return changes
}

// admit extends the admissions that are in use, and grants up to free new ones.
func admit(now time.Time, free int, clusters []Cluster) map[string]Admission {
	changes, granted := map[string]Admission{}, Admission{Until: now.Add(Lifetime)}
	for _, c := range clusters {
		switch left := c.Admission.Until.Sub(now); {
		case c.State == Updating && left < Lifetime/2: // in steps, because each extension is a write
			changes[c.Name] = granted
		case c.State == Queued && left <= 0 && free > 0:
			changes[c.Name] = granted
			free--
		case c.Admission.StoppedBy != "":
			changes[c.Name] = Admission{}
		}
	}
	return changes
}
