// SPDX-License-Identifier: Apache-2.0

package lifecycletest

import (
	"slices"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// This file plays the controllers whose Jobs write to the primary: table restores and index builds.

// writers is their part of the world.
type writers struct {
	// tableRestores are those that still have their finalizer.
	tableRestores []*tableRestore
	// cached is the cluster of the previous tick. A table restore can start from it, because it writes its own object.
	cached *mysqlv1.MySQLCluster
	// provenIndex is yet to be built, and indexEnd is when the running build is verified.
	provenIndex string
	indexEnd    time.Time
}

type tableRestore struct {
	mysqlv1.MySQLTableRestore

	// work is how many more ticks with a writable primary its Job needs.
	work          int
	staged, ended bool
}

func (w *world) requestTableRestore() {
	r := &tableRestore{work: 2 + w.rng.IntN(12)}
	r.Name, r.Finalizers, r.Spec.MySQLClusterRef.Name = w.id("undo-"), []string{naming.TableRestoreFinalizer}, w.cluster.Name
	w.tableRestores = append(w.tableRestores, r)
}

func (w *world) runTableJobs() {
	for _, r := range w.tableRestores {
		if r.Status.Attempts > 0 && !r.ended && w.writable() {
			r.work--
			r.staged, r.ended = true, r.work == 0
		}
	}
}

func (w *world) reconcileTableRestores() {
	c := w.cluster
	if w.cached != nil && w.rng.IntN(2) == 0 {
		c = w.cached
	}
	w.tableRestores = slices.DeleteFunc(w.tableRestores, func(r *tableRestore) (settled bool) {
		switch answer := operation.Of(c, w.now).Ask(operation.TableRestore); {
		case r.ended:
			return r.Status.Attempts == 0 || operation.WaitForPrimary(operation.AccountChange, c) == "" && w.writable()
		case answer.Verdict == operation.Refuse:
			w.notef("%s fails: %s", r.Name, answer.Message)
			r.ended = true
		case r.Status.Attempts == 0 && operation.WaitForPrimary(operation.TableRestore, c) == "":
			w.notef("%s begins", r.Name)
			r.Status.Attempts, r.staged = 1, w.writable()
		}
		return false
	})
}

// checkNoStaging runs when the site hands its term over.
func (w *world) checkNoStaging() {
	for _, r := range w.tableRestores {
		if r.staged {
			w.failf("L8: the staging databases of %s stay at both sites", r.Name)
		}
	}
}

func (w *world) indexes() *mysqlv1.IndexesStatus { return w.cluster.Status.Autopilot.Indexes }

func (w *world) reconcileIndexes() {
	s := w.indexes()
	if s.Creating == "" && w.provenIndex == "" {
		return
	}
	switch answer := w.seenBy(w.operations(), operation.IndexBuild).Ask(operation.IndexBuild); {
	case s.Creating != "" && (answer.Verdict == operation.Refuse || w.now.After(w.indexEnd)):
		s.Creating = ""
	case s.Creating == "" && !answer.Blocks() && w.serving():
		w.notef("the build of %s begins", w.provenIndex)
		if p := w.progress(); w.ha().Following || p.Instance != "" && !p.Stalled || w.cluster.Status.ScalingStep() != "" {
			w.failf("L8: an index is built during %+v", w.operations())
		}
		w.checkNoCutover(operation.IndexBuild)
		s.Creating, w.provenIndex, w.indexEnd = w.provenIndex, "", w.now.Add(time.Duration(3+w.rng.IntN(18))*tick)
	}
}
