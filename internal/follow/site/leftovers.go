// SPDX-License-Identifier: Apache-2.0

package site

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// This file tracks what a promotion inherits from the other site's table restores and index builds. None of it is
// dropped: the staged rows may be the last copy once that site's backups are lost, and queries may rely on the index.

// The CRD's limits for status.sites.unfinished.
const maxUnfinished, maxName = 32, 64

// unverifiedIndexes includes failed attempts, because a site that is fenced stops the Job and cannot drop its index.
func unverifiedIndexes(c *mysqlv1.MySQLCluster) (names []string) {
	autopilot := ptr.Deref(c.Status.Autopilot, mysqlv1.AutopilotStatus{})
	for _, record := range autopilot.History {
		names = slices.DeleteFunc(names, func(name string) bool { return name == record.To })
		if record.Job == mysqlv1.JobIndexes && record.Result == mysqlv1.AutopilotFailed {
			names = append(names, record.To)
		}
	}
	if autopilot.Indexes != nil && autopilot.Indexes.Creating != "" {
		names = append(names, autopilot.Indexes.Creating)
	}
	return names
}

// recordUnfinished takes the staging databases before the site opens, when none can belong to a restore that runs here.
func (t *transition) recordUnfinished() {
	names := t.status.Unfinished
	switch {
	case t.self().Leads():
		names = slices.DeleteFunc(names, func(name string) bool {
			found, known := t.Report.Leftovers[name]
			return known && len(found) == 0
		})
	case t.peer != nil && t.peer.Leads():
		names = t.peer.Unverified
	}
	// A status that cannot be stored would keep the site from closing.
	names = slices.DeleteFunc(slices.Concat(names, t.Report.Staged), func(name string) bool { return len(name) > maxName })
	slices.Sort(names)
	names = slices.Compact(names)
	t.status.Unfinished = names[:min(len(names), maxUnfinished)]
}

// Leftovers returns a message that names the unfinished objects at a primary site, or "".
func Leftovers(s *mysqlv1.SitesStatus, report Report) string {
	const most = 8
	var found []string
	for _, name := range s.Unfinished {
		found = append(found, report.Leftovers[name]...)
	}
	if len(found) == 0 {
		return ""
	}
	if len(found) > most {
		found = append(found[:most], fmt.Sprint("and ", len(found)-most, " more"))
	}
	return "the former primary site has left unfinished work; drop it, or rename an index to keep it: " + strings.Join(found, ", ")
}
