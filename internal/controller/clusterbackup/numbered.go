// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Reports has the latest snapshot of each instance. instances.Pool implements it.
type Reports interface {
	Get(key instances.Key) (o instances.Observation, ok bool)
}

// observeNumbered reads the statements of the primary that a restore cannot replay exactly.
func (r *Reconciler) observeNumbered(s *state) {
	ha := s.cluster.Status.HA
	if r.Reports == nil || ha == nil {
		return
	}
	primary, _ := r.Reports.Get(instances.Key{Namespace: s.cluster.Namespace, Cluster: s.cluster.Name, Instance: ha.Primary})
	numbered, _ := gtid.Parse(primary.Snapshot.GetNumbered())
	executed, _ := gtid.Parse(primary.Snapshot.GetGtid().GetExecuted())
	// A loaded dump can bring the record of another server's statement, which no backup would ever contain.
	s.numbered = numbered.Intersect(executed)
}

// replaysNumbering reports whether a restore of the latest point would replay such a statement. The set of a backup
// cannot be parsed if it was too long for the status.
func (s *state) replaysNumbering() bool {
	text := s.lastFull().Status.GTIDSet
	backedUp, err := gtid.Parse(text)
	return err == nil && !backedUp.Contains(s.numbered)
}
