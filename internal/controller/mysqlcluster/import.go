// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// This file carries out what package liveimport stores in status.import.

// importsData reports whether the next data directory comes from an import. A later restore has its own.
func importsData(cluster *mysqlv1.MySQLCluster) bool {
	return cluster.Spec.IsImported() && restoreOf(cluster).Name == ""
}

// importing is the decision while the cluster has no data. It repeats the condition Imported.
func importing(cluster *mysqlv1.MySQLCluster) planner.Decision {
	d := planner.Decision{
		Reason: planner.Reason(mysqlv1.ReasonCheckingSource), Because: []string{"starting the import"}, Available: planner.Of(false),
	}
	if c := meta.FindStatusCondition(cluster.Status.Conditions, string(mysqlv1.ConditionImported)); c != nil {
		d.Reason, d.Because = planner.Reason(c.Reason), []string{c.Message}
	}
	d.Progressing = slices.Contains([]mysqlv1.Reason{mysqlv1.ReasonCheckingSource, mysqlv1.ReasonCopyingSource}, mysqlv1.Reason(d.Reason))
	return d
}

// awaitsCheck reports whether a new cluster gets no pods and volumes yet, because the copy of its source has not begun.
// Existing volumes are adopted as usual.
func (s *scope) awaitsCheck() bool {
	step := s.cluster.Status.ImportStep()
	checks := s.cluster.Spec.Import != nil && (step == "" || step == mysqlv1.ImportChecking || step == mysqlv1.ImportChecked)
	return checks && s.set == nil && len(s.claims) == 0
}

// withoutInstances keeps the status of a cluster that awaitsCheck from reporting its missing pods as a fault.
func withoutInstances(status mysqlv1.MySQLClusterStatus) mysqlv1.MySQLClusterStatus {
	status.Instances = nil
	status.Conditions = slices.DeleteFunc(status.Conditions, func(c metav1.Condition) bool {
		return c.Type == string(mysqlv1.ConditionDegraded) ||
			c.Type == string(mysqlv1.ConditionUpToDate) && c.Reason != string(mysqlv1.ReasonInvalidSpec)
	})
	return status
}

// offeredCopy returns the Job that the first instance can clone, or nil.
func offeredCopy(cluster *mysqlv1.MySQLCluster) *wire.RestoreSource {
	status := cluster.Status.Import
	if status == nil || status.Job == nil || status.Job.Host == "" {
		return nil
	}
	return &wire.RestoreSource{Host: status.Job.Host, Port: naming.PortMySQL, GtidSet: status.Job.GTIDSet, DataBytes: status.Job.DataBytes}
}

// finalHistory returns the source's transactions once a cutover has passed its point of no return.
func finalHistory(cluster *mysqlv1.MySQLCluster) (final planner.Known[gtid.Set]) {
	if status := cluster.Status.Import; status != nil && status.Cutover != nil && status.Cutover.FinalGTIDSet != nil {
		if set, err := gtid.Parse(*status.Cutover.FinalGTIDSet); err == nil {
			return planner.Of(set)
		}
	}
	return final
}

// awaitsUnfence reports whether a deleted cluster must stay a moment, so that its source becomes writable again.
func (s *scope) awaitsUnfence() bool {
	step := s.cluster.Status.ImportStep()
	return (step == mysqlv1.ImportFencing || step == mysqlv1.ImportAborting) && s.now.Sub(s.cluster.DeletionTimestamp.Time) < time.Minute
}

// beginsWrites reports whether a change of the HA state lets a primary accept writes.
func beginsWrites(before, after mysqlv1.HAStatus) bool {
	// An election starts a new epoch while the failed primary is still stored as opened.
	newEpoch := after.Epoch != before.Epoch && after.Step == ""
	return after.Opened && !after.Following && (!before.Opened || before.Following || newEpoch)
}
