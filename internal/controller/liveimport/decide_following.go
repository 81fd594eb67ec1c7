// SPDX-License-Identifier: Apache-2.0

package liveimport

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
)

func (t transition) followingState() (mysqlv1.Reason, string) {
	r, v := t.Feed, cmp.Or(t.status.Verification, &mysqlv1.ImportVerification{})
	switch {
	case t.isStalled():
		return mysqlv1.ReasonImportStalled, r.Problem
	case len(v.Mismatches) > 0:
		return describeMismatches(v)
	case r.LagSeconds == nil:
		return mysqlv1.ReasonBehindSource, cmp.Or(r.Problem, "catching up with the source")
	case *r.LagSeconds >= control.MaxLag:
		return mysqlv1.ReasonBehindSource, cmp.Or(r.Problem, fmt.Sprintf("the cluster is %s behind the source", time.Duration(*r.LagSeconds)*time.Second))
	case v.CompletionTime == nil || v.Request != verifyRequest(t.cluster):
		return mysqlv1.ReasonComparingTables, cmp.Or(r.Problem, describeComparison(v))
	case r.Problem != "":
		return mysqlv1.ReasonBehindSource, r.Problem
	}
	var except string
	if len(t.cluster.Spec.Import.AcceptDifferences) > 0 {
		except = " apart from spec.import.acceptDifferences"
	}
	return mysqlv1.ReasonReadyForCutover, fmt.Sprintf("every table (%d) equals the source's%s, and the cluster is current; to move "+
		"the writes, set spec.import.phase to Cutover", v.Tables, except)
}

func describeMismatches(v *mysqlv1.ImportVerification) (mysqlv1.Reason, string) {
	if left := v.Unrepairable(); len(left) > 0 {
		return mysqlv1.ReasonTablesDiffer, fmt.Sprintf("objects differ from the source's (%d); leave the source's data as it is; %s: %s",
			len(left), left[0].Table, left[0].Message)
	}
	return mysqlv1.ReasonComparingTables, fmt.Sprintf("copying %s again, because %s", v.Mismatches[0].Table, v.Mismatches[0].Message)
}

func describeComparison(v *mysqlv1.ImportVerification) string {
	if v.Compared == v.Tables && len(v.Pending) > 0 {
		return fmt.Sprintf("comparing the tables again that may have changed (%d), such as %s", len(v.Pending), v.Pending[0])
	}
	return fmt.Sprintf("comparing the tables with the source's (%d done)", v.Compared)
}

// withWarnings adds the new ones that fit. The feed logs all of them.
func withWarnings(stored, found []string) []string {
	for _, text := range bounded(found) {
		if len(stored) < maxFindings && !slices.Contains(stored, text) {
			stored = append(stored, text)
		}
	}
	return stored
}

// almostFull returns an instance whose volume has no room for a second copy of a table, or "".
func almostFull(c *mysqlv1.MySQLCluster) string {
	for _, i := range c.Status.Instances {
		if slices.Contains(i.Reasons, string(mysqlv1.ReasonVolumeAlmostFull)) {
			return i.Name
		}
	}
	return ""
}

// isStalled is false while an instance is cloned, because a primary does not follow while it is the donor.
func (t transition) isStalled() bool {
	cloning := slices.ContainsFunc(t.cluster.Status.Instances, func(i mysqlv1.InstanceStatus) bool { return i.State == string(planner.StateCloning) })
	return t.Feed.Problem != "" && (!t.Feed.Temporary || t.Troubled > stallTimeout && !cloning)
}
