// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// validateDurations checks every duration in the spec.
func validateDurations(s *mysqlv1.MySQLClusterSpec, path *field.Path) field.ErrorList {
	return slices.Concat(
		validateDuration(s.Replication.MaxAckDelay, 2*time.Second, time.Hour, path.Child("replication", "maxAckDelay"), messageMaxAckDelay),
		validateDuration(s.Replication.MaxLag, time.Second, 24*time.Hour, path.Child("replication", "maxLag"), messageMaxLag),
		validateDuration(s.Replication.VerifyInterval, 0, 365*24*time.Hour, path.Child("replication", "verifyInterval"), messageVerifyInterval),
		validateDuration(s.Failover.Delay, 0, time.Hour, path.Child("failover", "delay"), messageFailoverDelay),
		validateDuration(s.Failover.MaxCatchUpTime, leastCatchUpTime, 10*time.Minute, path.Child("failover", "maxCatchUpTime"), messageMaxCatchUpTime),
		validateDuration(s.Switchover.Timeout, time.Second, 10*time.Minute, path.Child("switchover", "timeout"), messageSwitchoverTimeout),
	)
}

// validateDuration accepts an unset duration, or one from least to most.
func validateDuration(d *metav1.Duration, least, most time.Duration, path *field.Path, message string) field.ErrorList {
	if d == nil || (d.Duration >= least && d.Duration <= most) {
		return nil
	}
	return field.ErrorList{field.Invalid(path, d.Duration.String(), message)}
}
