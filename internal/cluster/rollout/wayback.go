// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"slices"
	"time"
)

// WayBack is the stored state of the replica that keeps the earlier series after an upgrade (ADR 0107). Package wayback
// decides it, and the API type WayBackStatus documents the fields.
type WayBack struct {
	Series, Instance string
	From, To         string
	Start            time.Time
	Ended            string
	Returned         bool
}

// Exists reports whether the upgrade can be undone.
func (w WayBack) Exists() bool { return w.Series != "" }

func (w WayBack) inUTC() WayBack {
	w.Start = w.Start.UTC()
	return w
}

// InPlaceOf returns the revision that the instance runs while the others run the given one.
func (i Instance) InPlaceOf(revision string) string { return cmp.Or(i.Substitutes[revision], revision) }

// staysBehind reports whether the instance has an earlier series than the others. It proves no revision for them.
func (i Instance) staysBehind() bool { return len(i.Substitutes) > 0 }

// templateOwner returns the instance that stays behind while its pod, and no other, is to be created. Otherwise it
// returns the zero value.
func (v View) templateOwner() Instance {
	at := slices.IndexFunc(v.Instances, Instance.staysBehind)
	if at < 0 || v.Update.Restoring {
		return Instance{}
	}
	i := v.Instances[at]
	if !v.getsNewPod(i) || slices.ContainsFunc(v.Instances, func(o Instance) bool { return o.Name != i.Name && lacksPod(o) }) {
		return Instance{}
	}
	return i
}

func (v View) getsNewPod(i Instance) bool {
	due := !i.Pod.Exists || i.Pod.Terminating || i.Misplaced || v.Request.Instance == i.Name
	if p := v.Update.Progress; p.WaitingFor == WaitPod {
		return p.Instance == i.Name && (due || i.Pod.UID == p.PodUID)
	}
	return due
}

func lacksPod(i Instance) bool { return !i.Pod.Exists || isTerminating(i) }

// mayReplaceMisplaced reports whether a new pod would have the series that the present one lacks.
func mayReplaceMisplaced(v View, i Instance) bool {
	return i.Misplaced && v.templateOwner().Name == i.Name && v.Update.Template == TemplateRevision(v)
}

// trackWayBack stores the state of the way back with the point of no return.
func trackWayBack(v View, p Progress) Progress {
	// The comparison of rows needs the same manager on both sides.
	if pod := v.instance(v.Update.WayBack.Instance).Pod; v.Update.WayBack.Exists() && !p.WayBack.Exists() && pod.Exists &&
		pod.ManagerImage != v.instance(v.Primary).Pod.ManagerImage {
		p.RestartPods = append(slices.Clone(p.RestartPods), pod.UID)
	}
	p.WayBack = v.Update.WayBack
	return p
}

// awaitReturn moves the primary role to the instance that has kept the earlier series. No pod gets that series before.
func awaitReturn(v View, p Progress) Progress {
	to, primary := v.instance(p.WayBack.Instance), v.instance(v.Primary)
	p.Phase = PhasePending
	switch begun := p.AwaitsSwitchover() && p.Instance == v.Primary; {
	case to.Name == v.Primary:
		return p.waiting(WaitCluster, awaitingMessage(to))
	case v.isManual(p) || v.Update.Strategy.Supervised:
		return p.waiting(WaitPromotion, "to return to MySQL "+p.WayBack.Series+", promote "+to.Name+" with kubectl mysql promote")
	case v.Update.Busy != "":
		return p.waiting(WaitOperation, v.Update.Busy)
	case !to.InSync || !begun && !isHealthy(to):
		return p.waiting(WaitCluster, awaitingMessage(to))
	case begun:
		return reportSwitchover(v, p, primary)
	}
	p.Current = Current{Instance: primary.Name, PodUID: primary.Pod.UID, Deadline: v.after(switchoverRetry)}
	return p.at(WaitSwitchover, "returning to MySQL "+p.WayBack.Series+": moving the primary role to "+to.Name)
}
