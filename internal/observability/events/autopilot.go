// SPDX-License-Identifier: Apache-2.0

package events

import mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"

// Reasons that are used only by events.
const (
	ReasonAutopilotStarted      mysqlv1.Reason = "AutopilotStarted"
	ReasonAutopilotReverting    mysqlv1.Reason = "AutopilotReverting"
	ReasonAutopilotKept         mysqlv1.Reason = "AutopilotKept"
	ReasonAutopilotInconclusive mysqlv1.Reason = "AutopilotInconclusive"
	ReasonAutopilotReverted     mysqlv1.Reason = "AutopilotReverted"
	ReasonAutopilotFailed       mysqlv1.Reason = "AutopilotFailed"
	ReasonAutopilotRecommends   mysqlv1.Reason = "AutopilotRecommends"
	ReasonSessionInterrupted    mysqlv1.Reason = "SessionInterrupted"
)

// AutopilotStarted is recorded when the autopilot has stored an action and begins to apply it.
func AutopilotStarted(c mysqlv1.AutopilotChange) Event {
	return normal(ReasonAutopilotStarted, "Autopilot", "%s: changing from %s to %s, because %s", c.Job, c.From, c.To, c.Evidence)
}

// AutopilotReverting is recorded when the autopilot begins to undo a change.
func AutopilotReverting(c mysqlv1.AutopilotChange) Event {
	return warning(ReasonAutopilotReverting, "Autopilot", "%s: returning from %s to %s: %s", c.Job, c.To, c.From, c.Message)
}

// AutopilotFinished is recorded when an action of the autopilot has ended.
func AutopilotFinished(r mysqlv1.AutopilotRecord) Event {
	switch r.Result {
	case mysqlv1.AutopilotKept:
		return normal(ReasonAutopilotKept, "Autopilot", "%s: keeping %s: %s", r.Job, r.To, r.Message)
	case mysqlv1.AutopilotInconclusive:
		return normal(ReasonAutopilotInconclusive, "Autopilot", "%s: the effect of %s is unknown: %s", r.Job, r.To, r.Message)
	case mysqlv1.AutopilotReverted:
		return warning(ReasonAutopilotReverted, "Autopilot", "%s: returned to %s: %s", r.Job, r.From, r.Message)
	case mysqlv1.AutopilotFailed:
	}
	return warning(ReasonAutopilotFailed, "Autopilot", "%s: the change from %s to %s failed: %s", r.Job, r.From, r.To, r.Message)
}

// AutopilotRecommends is recorded when a recommendation is added to the status.
func AutopilotRecommends(r mysqlv1.AutopilotRecommendation) Event {
	return normal(ReasonAutopilotRecommends, "Autopilot", "%s: %s (%s)", r.Reason, r.Message, r.Evidence)
}

// SessionInterrupted is recorded when the query guard has canceled a query or closed a connection.
func SessionInterrupted(r mysqlv1.AutopilotRecord) Event {
	return warning(ReasonSessionInterrupted, "Autopilot", "%s: %s; %s", r.Reason, r.Evidence, r.Message)
}
