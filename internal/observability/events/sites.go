// SPDX-License-Identifier: Apache-2.0

package events

import (
	"slices"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// Sites is recorded when the role of a site or the reason of the condition SitesReady changes.
func Sites(reason mysqlv1.Reason, message string) Event {
	if slices.Contains([]mysqlv1.Reason{
		mysqlv1.ReasonSiteLinkLost, mysqlv1.ReasonSitesMisconfigured, mysqlv1.ReasonSiteDiverged, mysqlv1.ReasonStandbyStalled,
		mysqlv1.ReasonSiteSwitchoverAborted,
	}, reason) {
		return warning(reason, "Sites", "Sites: %s", message)
	}
	return normal(reason, "Sites", "Sites: %s", message)
}
