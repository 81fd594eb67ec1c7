// SPDX-License-Identifier: Apache-2.0

package wayback

import (
	"maps"
	"slices"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
)

// Substitutes returns the revisions that the instance of the way back runs in place of those of the update, by the
// names of the latter. After the end it gets the series of the last good revision, because it cannot skip one.
func Substitutes(c *mysqlv1.MySQLCluster, p rollout.Progress) map[string]revision.Revision {
	w, out := p.WayBack, map[string]revision.Revision{}
	if w.Instance == "" {
		return nil
	}
	if good, found := revision.Stored(c, p.LastGood); !w.Exists() {
		if out[p.LastGood] = good; !found {
			return nil
		}
		if VersionOf(c, p.Revision).Series() != VersionOf(c, p.LastGood).Series() {
			out[p.Revision] = good
		}
		return out
	}
	from, _ := revision.Stored(c, w.From)
	to, _ := revision.Stored(c, w.To)
	for _, name := range []string{p.Revision, p.LastGood} {
		if r, found := revision.Stored(c, name); found && from.Name != "" {
			out[name] = revision.Of(revision.Revision{Spec: without(r.Spec, from.Spec, to.Spec)}.Apply(c))
		}
	}
	return out
}

// RevisionOf returns what an instance runs while the others run the named revision. It is zero if that is unknown.
func RevisionOf(c *mysqlv1.MySQLCluster, p rollout.Progress, instance, name string) revision.Revision {
	r, found := Substitutes(c, p)[name]
	if !found || instance != p.WayBack.Instance {
		r, _ = revision.Stored(c, name)
	}
	return r
}

// DiffersOnlyInSeries reports whether an instance's revision is up to date although the pod template has another one,
// because that is meant for an instance of the other series.
func DiffersOnlyInSeries(c *mysqlv1.MySQLCluster, p rollout.Progress, instance, own, template string) bool {
	common, behind := own, template
	if instance == p.WayBack.Instance {
		common, behind = template, own
	}
	substitute, found := Substitutes(c, p)[common]
	return found && substitute.Name == behind
}

// without undoes in a spec what an upgrade has changed about MySQL, unless a later edit has changed it again. The
// earlier series may not know those settings.
func without(spec, from, to revision.Spec) revision.Spec {
	spec.Version, spec.Image = from.Version, from.Image
	if spec.MySQL.MyCnf == to.MySQL.MyCnf {
		spec.MySQL.MyCnf = from.MySQL.MyCnf
	}
	if slices.Equal(spec.MySQL.Components, to.MySQL.Components) {
		spec.MySQL.Components = from.MySQL.Components
	}
	config := map[string]string{}
	maps.Copy(config, from.MySQL.Config)
	for key := range to.MySQL.Config {
		if _, stays := spec.MySQL.Config[key]; !stays {
			delete(config, key)
		}
	}
	for key, value := range spec.MySQL.Config {
		if upgraded, found := to.MySQL.Config[key]; !found || upgraded != value {
			config[key] = value
		}
	}
	spec.MySQL.Config = config
	return spec
}

// Revisions returns what to store of the revisions in c: the used ones, and those that the progress needs.
func Revisions(c *mysqlv1.MySQLCluster, p rollout.Progress, used map[string]bool) []mysqlv1.RevisionStatus {
	list := slices.Clone(c.Status.Rollout.Revisions)
	substitutes := Substitutes(c, p)
	keeps := func(name string) bool {
		return used[name] || name == p.Revision || name == p.LastGood || p.WayBack.Exists() && (name == p.WayBack.From || name == p.WayBack.To)
	}
	list = slices.DeleteFunc(list, func(r mysqlv1.RevisionStatus) bool { return !keeps(r.Name) })
	for _, name := range slices.Sorted(maps.Keys(substitutes)) {
		if r := substitutes[name].Status(); !slices.Contains(list, r) {
			list = append(list, r)
		}
	}
	return list
}

// IsAhead reports whether a revision has the series that a return has left, and that the spec no longer asks for.
func IsAhead(c *mysqlv1.MySQLCluster, p rollout.Progress, name string) bool {
	return p.WayBack.Returned && follows(VersionOf(c, name), VersionOf(c, p.Goal()))
}

// Mark tells package rollout which instances have another series than the rest. It needs the revisions of the pods.
func Mark(instances []rollout.Instance, c *mysqlv1.MySQLCluster, p rollout.Progress) {
	for n, i := range instances {
		instances[n].Ahead = IsAhead(c, p, i.Pod.Revision)
	}
	at := slices.IndexFunc(instances, func(i rollout.Instance) bool { return i.Name == p.WayBack.Instance })
	if at < 0 {
		return
	}
	i := &instances[at]
	i.Substitutes = map[string]string{}
	for name, r := range Substitutes(c, p) {
		i.Substitutes[name] = r.Name
	}
	// With the earlier series, one that has left the in-sync set after the end may have no donor.
	own, wanted := VersionOf(c, i.Pod.Revision), VersionOf(c, i.InPlaceOf(p.LastGood))
	i.Misplaced = follows(own, wanted) || follows(wanted, own) && !i.InSync && !i.FenceRequested
}
