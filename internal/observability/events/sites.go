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

// ReasonPromotionLeftovers is the reason of PromotionLeftovers.
const ReasonPromotionLeftovers mysqlv1.Reason = "PromotionLeftovers"

// PromotionLeftovers is recorded when a promoted site has staging databases or an unverified index of the other site.
func PromotionLeftovers(message string) Event {
	return warning(ReasonPromotionLeftovers, "Sites", "Sites: %s", message)
}

// ReasonPromotedWithoutArchive is the reason of PromotedWithoutArchive.
const ReasonPromotedWithoutArchive mysqlv1.Reason = "PromotedWithoutArchive"

// PromotedWithoutArchive is recorded when a forced promotion opens a site that could not read the archive to its end.
func PromotedWithoutArchive(message string) Event {
	return warning(ReasonPromotedWithoutArchive, "Sites", "Sites: %s", message)
}
