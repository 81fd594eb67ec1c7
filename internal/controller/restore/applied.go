// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"slices"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// maxApplied is the API's limit for status.appliedRestores.
const maxApplied = 100

// appliedRestores returns the names of the MySQLRestores that have replaced a cluster's data, oldest first. completed
// are the existing ones that say so; an earlier release or a lost status has left no other record of them.
func appliedRestores(status mysqlv1.MySQLClusterStatus, completed []string) []string {
	names := slices.Clone(status.AppliedRestores)
	if r := status.Restore; r != nil && r.Name != "" && r.Name != naming.RestoreRebuild && !slices.Contains(names, r.Name) &&
		(r.Step == mysqlv1.RestoreLoading || r.Step == mysqlv1.RestoreDone) {
		names = append(names, r.Name)
	}
	for _, name := range completed {
		if !slices.Contains(names, name) {
			names = slices.Insert(names, 0, name)
		}
	}
	return names[max(0, len(names)-maxApplied):]
}

// hasUnlisted reports whether the cluster's status lacks a restore that has replaced its data.
func (s *state) hasUnlisted() bool {
	return s.cluster != nil && !slices.Equal(s.cluster.Status.AppliedRestores, appliedRestores(s.cluster.Status, s.completed))
}
