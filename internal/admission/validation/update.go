// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
)

const (
	messageSoak           = "soak must be between 0s and 24h, for example 5m"
	messageUpdateTimeout  = "timeout must be between 30s and 24h, for example 30m"
	messageWindowDuration = "duration must be between 1m and 168h, for example 2h"

	warningRestartAlone = "spec.replicas: if this change needs a restart, the only instance is unavailable until it is back, and again if the change is rolled back; spec.updateStrategy controls when"
	warningRestartAll   = "spec.replicas: if this change needs a restart, writes block while each instance restarts, because every instance must hold each write; add an instance first, or set spec.updateStrategy.window"
)

// validateUpdateStrategy checks spec.updateStrategy.
func validateUpdateStrategy(s *mysqlv1.UpdateStrategySpec, path *field.Path) field.ErrorList {
	const day, week, month, shortestTimeout = 24 * time.Hour, 168 * time.Hour, 720 * time.Hour, 30 * time.Second
	errs := slices.Concat(
		validateDuration(s.Soak, 0, day, path.Child("soak"), messageSoak),
		validateDuration(s.WayBack, 0, month, path.Child("wayBack"), messageWayBack),
		validateDuration(s.Timeout, shortestTimeout, day, path.Child("timeout"), messageUpdateTimeout),
	)
	if s.Window == nil {
		return errs
	}
	path = path.Child("window")
	return slices.Concat(errs,
		validateCron(s.Window.Schedule, path.Child("schedule")),
		validateTimeZone(s.Window.TimeZone, path.Child("timeZone")),
		validateDuration(&s.Window.Duration, time.Minute, week, path.Child("duration"), messageWindowDuration),
	)
}

// warnOfRestart warns if the rolling update that a change starts would interrupt writes.
func warnOfRestart(old, updated *mysqlv1.MySQLCluster) []string {
	s, name := &updated.Spec, revision.Of(updated).Name
	reverts := old.Status.Rollout != nil && old.Status.Rollout.FailedRevision != "" && old.Status.Rollout.LastGoodRevision == name
	if s.UpdateStrategy.Mode == mysqlv1.UpdateManual || name == revision.Of(old).Name || reverts {
		return nil
	}
	switch warnOfInstances(s) {
	case warningAlone:
		return []string{warningRestartAlone}
	case warningTwo, warningAllInSync:
		return []string{warningRestartAll}
	}
	return nil
}
