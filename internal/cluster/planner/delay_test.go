// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

func TestUpdateAwaitsReplicaWellWithinTimeout(t *testing.T) {
	outdated := func(v *View) { v.Instances[0].Outdated = true }
	cordoned := func(v *View) { v.Instances[0].Leaving = true }
	behind := func(by time.Duration) func(*View) {
		return func(v *View) {
			for n := 1; n < len(v.Instances); n++ {
				report(n, func(r *Report) {
					r.CatchUp, r.GTID.value.Received = Of(by), gtid.MustParse("3e11fa47-71ca-11e1-9e33-c80aa9429562:1-9")
				})(v)
			}
		}
	}
	next := func(edits ...func(*View)) string {
		target, wait := SwitchoverTarget(sample(edits...))
		return target + wait
	}
	const backlog = "the replicas have a large apply backlog"
	cases{
		"an update just within the timeout": {next(outdated, cordoned, behind(4*time.Second)), backlog},
		"one that requests its target":      {next(outdated, behind(4*time.Second)), backlog},
		"one within half of it":             {next(outdated, cordoned, behind(2*time.Second)), "c-1"},
		"a drain, which delays no commits":  {next(cordoned, behind(4*time.Second)), "c-1"},
		"a deleted pod":                     {next(outdated, primaryDeleted, behind(4*time.Second)), "c-1"},
		"after an aborted switchover":       {next(outdated, withCooldown(abortSwitchover(sample(outdated), ""))), whyCooldown},
	}.check(t)
}

func TestWritersAreSlowedOnlyForABacklog(t *testing.T) {
	replicas := func(change func(*Report)) func(*View) {
		return func(v *View) {
			for n := 1; n < len(v.Instances); n++ {
				report(n, change)(v)
			}
		}
	}
	outdated := func(v *View) { v.Instances[0].Outdated, v.Instances[0].Leaving = true, true }
	behind := replicas(func(r *Report) {
		r.CatchUp, r.GTID.value.Received = Of(time.Minute), gtid.MustParse("3e11fa47-71ca-11e1-9e33-c80aa9429562:1-9")
	})
	if !AwaitsBacklog(sample(outdated, behind)) || AwaitsBacklog(sample(outdated)) {
		t.Error("writers must be slowed exactly if the replicas are behind")
	}
	for name, cause := range map[string]func(*View){
		"a cooldown":       withCooldown(abortSwitchover(sample(outdated), "")),
		"a long statement": report(0, func(r *Report) { r.LongWrite.Running = time.Minute }),
		"a cordoned node":  func(v *View) { v.Instances[1].Leaving = true },
		"blocked appliers": replicas(func(r *Report) { r.Blocked = true }),
	} {
		if AwaitsBacklog(sample(outdated, behind, cause)) {
			t.Errorf("writers are slowed although the switchover also waits for %s", name)
		}
	}
}

func TestReadersAreSparedWhileTheSwitchoverAwaitsAStatement(t *testing.T) {
	blocked := func(v *View) {
		v.Instances[0].Leaving = true
		for n := 1; n < len(v.Instances); n++ {
			report(n, func(r *Report) {
				r.Blocked, r.CatchUp = true, Of(time.Minute)
				r.GTID.value.Received = gtid.MustParse("3e11fa47-71ca-11e1-9e33-c80aa9429562:1-9")
			})(v)
		}
	}
	running := report(0, func(r *Report) { r.LongWrite.Running = time.Minute })
	if !sample(blocked).awaitsAppliers() || sample(blocked, running).awaitsAppliers() {
		t.Error("readers must be killed only if nothing else delays the switchover")
	}
}
