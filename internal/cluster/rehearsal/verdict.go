// SPDX-License-Identifier: Apache-2.0

package rehearsal

import (
	"cmp"
	"fmt"
	"time"

	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// maxAge is how long a report also counts for later generations of the cluster.
const maxAge = 24 * time.Hour

// Verdict is what the rehearsal means for an upgrade that the spec requests. The zero value lets it begin.
type Verdict struct {
	// Start is the status to store, if no rehearsal counts for this upgrade.
	Start *mysqlv1.RehearsalStatus
	// Running describes a rehearsal that has not ended.
	Running string
	// Finding describes one that has failed or found something. Fingerprint identifies what it has found.
	Finding, Fingerprint string
}

// Judge returns the verdict. Only a change of the series is rehearsed, and only with backups. A cluster that follows
// another server has no backups of its own.
func Judge(c *mysqlv1.MySQLCluster, now time.Time) Verdict {
	p, err := PlanOf(c, "")
	if err != nil || !p.To.Upgrades(p.From) || ptr.Deref(c.Status.HA, mysqlv1.HAStatus{}).Following {
		return Verdict{}
	}
	s := ptr.Deref(c.Status.Rehearsal, mysqlv1.RehearsalStatus{})
	again := fmt.Sprintf("kubectl mysql upgrade -n %s %s --check", c.Namespace, c.Name)
	switch running := "the upgrade is being rehearsed on a copy: "; {
	case !p.isCovered(s, now):
		start := p.begin(s.Request, now)
		start.Automatic = true
		return Verdict{Start: start, Running: running + Starting}
	case s.Active():
		return Verdict{Running: running + cmp.Or(s.Message, Starting)}
	case s.Report == nil:
		return Verdict{Finding: fmt.Sprintf("the rehearsal has failed; fix the cause and run %s: %s", again, s.Message)}
	case s.Report.FindingCount > 0:
		return Verdict{Fingerprint: s.Report.Fingerprint, Finding: fmt.Sprintf(
			"the rehearsal found statements that fail, change or slow down (%d, listed in status.rehearsal): "+
				"change the application, or change the schema and run %s", s.Report.FindingCount, again)}
	}
	return Verdict{}
}

// Starting is the step of a rehearsal that has reported none.
const Starting = "starting"

// isCovered reports whether a stored rehearsal counts for a plan. One of the same generation does not expire, so that
// an upgrade that waits for its window is not rehearsed every day. Any edit of the spec repeats a failed one.
func (p Plan) isCovered(s mysqlv1.RehearsalStatus, now time.Time) bool {
	recent := s.Report != nil && now.Sub(s.CompletionTime.Time) < maxAge
	return s.Basis == p.basis() && (s.Active() || recent || s.Generation == p.Target.Generation)
}
