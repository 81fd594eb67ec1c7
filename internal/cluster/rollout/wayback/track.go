// SPDX-License-Identifier: Apache-2.0

package wayback

import (
	"cmp"
	"slices"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/upgrade"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// reportedFor is how long after an upgrade the condition stays at least.
const reportedFor = 7 * 24 * time.Hour

// View is the input of Next.
type View struct {
	Cluster  *mysqlv1.MySQLCluster
	Progress rollout.Progress
	Versions upgrade.View
	// PrimaryRevision is that of the primary's pod, or empty.
	PrimaryRevision string
	// Trouble is what the instance of the way back reports about itself, such as an error that its applier is retrying.
	Trouble string
	// SpecInvalid is true while no pod can be recreated with another series.
	SpecInvalid bool
	Now         time.Time
}

// Next returns the state to store.
func Next(v View) rollout.WayBack {
	w, data, good := v.Progress.WayBack, v.Versions.Data, VersionOf(v.Cluster, v.Progress.LastGood)
	switch to := cmp.Or(v.PrimaryRevision, v.Progress.Revision); {
	case follows(data, good) && (w.To != to || w.Returned):
		return v.begin(rollout.WayBack{Series: good.Series(), From: v.Progress.LastGood, To: to, Start: v.Now.Truncate(time.Second)})
	case follows(good, data) && w.To != "" && !w.Returned:
		return rollout.WayBack{To: w.To, Start: w.Start, Returned: true, Ended: v.Versions.Primary + " became the primary with MySQL " + data.Series()}
	case w.Exists():
		return ended(w, v.whyEnded(w))
	}
	return v.afterEnd(w)
}

// afterEnd forgets the instance once it has the primary's series, and the rest with a later change of the spec. A
// return is remembered until it is complete.
func (v View) afterEnd(w rollout.WayBack) rollout.WayBack {
	mayBeAhead := func(i upgrade.Instance) bool {
		return i.Server == version.MySQL{} || follows(i.Server, v.Versions.Data)
	}
	switch i, found := v.instance(w.Instance); {
	case w.Returned && slices.ContainsFunc(v.Versions.Instances, mayBeAhead):
	case w.Instance == "" && v.Now.Sub(w.Start) > reportedFor && v.Progress.Revision != revision.Of(v.Cluster).Name:
		return rollout.WayBack{}
	case !found || !follows(v.Versions.Data, i.Server) && i.Server != (version.MySQL{}) && !i.Mismatched():
		w.Instance = ""
	}
	return w
}

// follows reports whether both versions are known, and the first has the series after the second.
func follows(later, earlier version.MySQL) bool {
	return later != (version.MySQL{}) && earlier != (version.MySQL{}) && later.Upgrades(earlier)
}

// VersionOf returns the version that a stored revision requests, or zero if it is unknown.
func VersionOf(c *mysqlv1.MySQLCluster, name string) (v version.MySQL) {
	if stored, found := revision.Stored(c, name); found {
		v, _ = validation.RequestedVersion(&stored.Apply(c).Spec)
	}
	return v
}

func (v View) instance(name string) (upgrade.Instance, bool) {
	at := slices.IndexFunc(v.Versions.Instances, func(i upgrade.Instance) bool { return i.Name == name })
	if at < 0 {
		return upgrade.Instance{}, false
	}
	return v.Versions.Instances[at], true
}

// begin prefers an instance that is running. After a failover, the only candidate may be unreachable.
func (v View) begin(w rollout.WayBack) rollout.WayBack {
	var running, others []string
	none := "no replica had MySQL " + w.Series + " when the primary was upgraded"
	for _, i := range v.Versions.Instances {
		switch lost := v.whyLost(w.Series, i); {
		case lost != "" && i.Data.Series() == w.Series:
			none = i.Name + " " + lost
		case lost != "" || i.Name == v.Versions.Primary:
		case i.Running:
			running = append(running, i.Name)
		default:
			others = append(others, i.Name)
		}
	}
	if why := validation.WhyNoWayBack(&v.Cluster.Spec); why != "" || len(running)+len(others) == 0 {
		return ended(w, cmp.Or(why, none))
	}
	w.Instance = append(running, others...)[0]
	return w
}

func ended(w rollout.WayBack, cause string) rollout.WayBack {
	if cause != "" {
		w.Series, w.Ended = "", cause
	}
	return w
}

// whyEnded returns "" while the way back lasts. A return that can proceed is not overtaken by the end of the period.
func (v View) whyEnded(w rollout.WayBack) string {
	i, found := v.instance(w.Instance)
	switch until := Until(v.Cluster, w); {
	case !found:
		return w.Instance + " was removed"
	case v.whyLost(w.Series, i) != "":
		return w.Instance + " " + v.whyLost(w.Series, i)
	case v.upgradesAgain():
		return "the upgrade to the next series has begun"
	case w.Instance == v.Versions.Primary, i.Running && IsRequested(v.Cluster):
		return ""
	case validation.WhyNoWayBack(&v.Cluster.Spec) == "" && !v.Now.Before(until):
		return "its period ended at " + until.UTC().Format(time.RFC3339)
	}
	return validation.WhyNoWayBack(&v.Cluster.Spec)
}

// whyLost returns why an instance cannot give the primary's rows on a series, or "". No instance could be its donor.
func (v View) whyLost(series string, i upgrade.Instance) string {
	status := v.Cluster.Status
	at := slices.IndexFunc(status.Differences(), func(d mysqlv1.ReplicaDifference) bool { return d.Name == i.Name })
	switch {
	case i.Broken != "":
		return "cannot apply on MySQL " + series + " what the primary has written: " + i.Broken
	case at >= 0:
		return "differs from the primary in " + firstOf(status.Differences()[at].Objects)
	case i.Provisioning || i.Replaced:
		return "has lost its data, or needs a clone"
	case i.Data != (version.MySQL{}) && i.Data.Series() != series:
		return "has the data of MySQL " + i.Data.Series()
	}
	return ""
}

func firstOf(objects []string) string { return append(slices.Clip(objects), "an object")[0] }

// upgradesAgain reports whether instances may get a series that the one that stays behind could not follow.
func (v View) upgradesAgain() bool {
	p := v.Progress
	return !p.AwaitsPreflight() && p.Failed == "" && follows(VersionOf(v.Cluster, p.Revision), v.Versions.Data)
}

// Until returns the end of the period. It follows the spec, so the user can change it meanwhile.
func Until(c *mysqlv1.MySQLCluster, w rollout.WayBack) time.Time {
	return w.Start.Add(c.Spec.UpdateStrategy.WayBackPeriod())
}

// IsRequested reports whether the spec asks for a return that is possible.
func IsRequested(c *mysqlv1.MySQLCluster) bool {
	series := c.Status.WayBack().Series
	return series != "" && validation.Series(&c.Spec) == series
}

// Protect marks the instance whose data must not be upgraded, also before that decision is stored. If it cannot
// get another pod, that holds only while the cluster does not need it.
func Protect(v View) upgrade.View {
	out := v.Versions
	spare := func(i upgrade.Instance) bool { return i.Running && i.Name != out.Primary }
	if w := Next(v); w.Exists() && (!v.SpecInvalid || slices.ContainsFunc(out.Instances, spare)) {
		out.Kept = w.Instance
	}
	return out
}
