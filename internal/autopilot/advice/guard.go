// SPDX-License-Identifier: Apache-2.0

package advice

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

// newKills omits the kills that were stored but whose acknowledgement has not reached the instance.
func newKills(reports []signals.Report, history []mysqlv1.AutopilotRecord) (kills []mysqlv1.AutopilotRecord) {
	for _, r := range reports {
		for _, k := range r.Kills {
			record := recordOf(r.Instance, k)
			if !slices.ContainsFunc(history, func(h mysqlv1.AutopilotRecord) bool {
				return h.Job == record.Job && h.StartTime.Equal(&record.StartTime) && h.Evidence == record.Evidence
			}) {
				kills = append(kills, record)
			}
		}
	}
	slices.SortStableFunc(kills, func(a, b mysqlv1.AutopilotRecord) int { return a.Time.Compare(b.Time.Time) })
	return kills
}

func recordOf(instance string, k signals.Kill) mysqlv1.AutopilotRecord {
	at := metav1.NewTime(k.Time.Truncate(time.Second)) // as the API server stores it
	r := mysqlv1.AutopilotRecord{
		Job: mysqlv1.JobGuard, Reason: string(k.Rule), From: instance, StartTime: at,
		Evidence: printable(evidenceOf(instance, k.Offender), maxText), Message: "The query was canceled",
		Result: mysqlv1.AutopilotKept, Time: at,
	}
	if k.Rule == signals.IdleTransaction {
		r.Message = "The connection was closed, which rolls back its transaction"
	}
	if !k.Gone {
		r.Result, r.Message = mysqlv1.AutopilotFailed, r.Message+", but it had not ended one window later"
	}
	return r
}

func evidenceOf(instance string, o signals.Offender) string {
	who, age := fmt.Sprintf("Connection %d of user %q on %s", o.Connection, o.User, instance), o.Age.Round(time.Second)
	if o.Rule == signals.IdleTransaction {
		return fmt.Sprintf("%s was idle in a transaction for %s and blocked another session", who, age)
	}
	return fmt.Sprintf("%s ran a query for %s: %s", who, age, o.Text)
}

func stoppedGuards(reports []signals.Report) (found []recommendation) {
	for _, r := range reports {
		if r.GuardStopped {
			found = append(found, recommendation{
				Job: mysqlv1.JobGuard, Subject: r.Instance,
				Message: fmt.Sprintf("The query guard on %s has stopped, and resumes when its oldest kill is %d windows old. Fix "+
					"the application, or raise the limits in spec.autopilot.guard", r.Instance, signals.KillWindows),
				Evidence: fmt.Sprintf("It interrupted %d sessions within %d windows", signals.MaxKills, signals.KillWindows),
			})
		}
	}
	return found
}

func offenders(in Input, rule signals.Rule) (found []recommendation) {
	guard := Settings(in.Cluster).Guard
	for _, r := range in.Reports {
		for _, o := range r.Offenders {
			if o.Rule == rule {
				found = append(found, offender(r.Instance, o, guard))
			}
		}
	}
	return found
}

func offender(instance string, o signals.Offender, guard signals.Guard) recommendation {
	r := recommendation{Job: mysqlv1.JobGuard, Subject: o.User, Evidence: evidenceOf(instance, o)}
	field, value := "maxQueryTime", guard.MaxQueryTime
	r.Message = fmt.Sprintf("Queries of user %q run for too long. ", o.User)
	if o.Rule == signals.IdleTransaction {
		field, value = "maxIdleInTransaction", guard.MaxIdleInTransaction
		r.Message = fmt.Sprintf("Idle transactions of user %q block other sessions. ", o.User)
	}
	switch {
	case o.ChangedRows > signals.MaxChangedRows:
		r.Message += fmt.Sprintf("Fix the application: the query guard never interrupts a transaction that has changed more than %d rows",
			signals.MaxChangedRows)
	case guard.Enforce:
		r.Message += "Fix the application: the query guard had stopped, and did not interrupt them"
	default:
		r.Message += "Fix the application, or let the query guard interrupt them. Mode Auto also lets the other configured jobs act"
		users := guard.Users // a merge patch replaces the list
		if !slices.Contains(users, o.User) {
			users = append(slices.Clone(users), o.User)
		}
		type object = map[string]any
		autopilot := object{"mode": mysqlv1.AutopilotAuto, "guard": object{"users": users, field: value.String()}}
		if patch, err := json.Marshal(object{"spec": object{"autopilot": autopilot}}); err == nil {
			r.Patch = string(patch)
		}
	}
	return r
}
