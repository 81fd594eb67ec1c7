// SPDX-License-Identifier: Apache-2.0

package events

import mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"

// Reasons of the events about a change of the MySQL version.
const (
	ReasonDataUpgrading    mysqlv1.Reason = "DataUpgrading"
	ReasonDataDiscarded    mysqlv1.Reason = "DataDiscarded"
	ReasonPreflightWarning mysqlv1.Reason = "PreflightWarning"
)

// DataUpgrading is recorded when an instance was ordered to convert its data to the next MySQL series.
func DataUpgrading(instance, from, to string) Event {
	return normal(ReasonDataUpgrading, "Upgrade", "Upgrading the data of %s from MySQL %s to %s", instance, from, to)
}

// DataDiscarded is recorded when an instance was emptied because its mysqld cannot use its data.
func DataDiscarded(instance, from, to string) Event {
	return normal(ReasonDataDiscarded, "Upgrade", "Re-cloning %s: its data belongs to MySQL %s, which %s cannot open",
		instance, from, to)
}

// PreflightWarning is recorded when a check of a change finds something that may break applications.
func PreflightWarning(finding string) Event {
	return warning(ReasonPreflightWarning, "Update", "Check your applications: %s", finding)
}

// WayBackEnded is recorded when an upgrade can no longer be undone.
func WayBackEnded(cause string) Event {
	return warning(mysqlv1.ReasonWayBackEnded, "Upgrade", "The upgrade can no longer be undone, because %s", cause)
}

// Returned is recorded when the primary has the series from before the upgrade again.
func Returned(how string) Event {
	return normal(mysqlv1.ReasonReturned, "Upgrade", "Returned from the upgrade: %s", how)
}
