// SPDX-License-Identifier: Apache-2.0

package monitoring

func siteState(matchers string) string {
	return "mysql_operator_site_state{SCOPE," + matchers + "}"
}

// standbyWithoutData has a result while a standby gets its first copy or is rebuilt. A standby whose instances have
// failed can report SiteJoining too, but it still has a count of missing transactions.
func standbyWithoutData() string {
	return "(" + siteState(`role="Standby",reason="SiteJoining"`) +
		" unless on () mysql_operator_site_missing_transactions{SCOPE} or " + siteState(`role="Rebuilding"`) + ")"
}

// siteAlerts returns the alerts about spec.sites. They drop the label reason, whose changes would reset For.
func (c Cluster) siteAlerts() []Alert {
	reason := func(pattern string) string { return c.maxOfOperator(siteState(`reason=~"` + pattern + `"`)) }
	return []Alert{
		{
			Name: "MySQLSiteLinkLost", For: "5m", Severity: severityWarning,
			Expr:        reason("SiteLinkLost"),
			Summary:     "The other site of " + c.id() + " does not report.",
			Description: "It is down or unreachable, and no site is promoted automatically. " + c.run("sites"),
		},
		{
			// The primary site reports the lag too, but does not know the standby's delay.
			Name: "MySQLSiteLagging", For: "15m", Severity: severityWarning,
			Expr: c.maxOfOperator("mysql_operator_site_lag_seconds{SCOPE} - mysql_operator_site_delay_seconds{SCOPE}") +
				" > 300 and " + c.maxOfOperator(siteState(`role="Standby"`)),
			Summary:     "The standby " + c.id() + " is {{ $value | humanizeDuration }} behind the primary site, beyond any delay.",
			Description: "A switchover would wait, and a forced promotion may lose those transactions. " + c.run("sites"),
		},
		{
			Name: "MySQLSiteDiverged", For: "2m", Severity: severityWarning,
			Expr:        reason("SiteDiverged"),
			Summary:     "The standby site of " + c.id() + " has transactions or rows that the primary site lacks.",
			Description: "It keeps them until you rebuild it. " + c.run("sites"),
		},
		{
			Name: "MySQLStandbyStalled", For: "15m", Severity: severityWarning,
			Expr:        reason("StandbyStalled|SitesMisconfigured"),
			Summary:     "The standby site of " + c.id() + " cannot follow, or the sites are misconfigured.",
			Description: "New transactions may exist at only one site. " + c.run("sites"),
		},
		{
			// A switchover and a forced promotion can each wait for a minute.
			Name: "MySQLSiteSwitchoverStuck", For: "3m", Severity: severityCritical,
			Expr:        reason("SwitchingSites|SiteUnconfirmed"),
			Summary:     "The sites of " + c.id() + " have not settled which one accepts writes.",
			Description: "Both may be refusing writes. " + c.run("sites"),
		},
		{
			Name: "MySQLSiteChangeIncomplete", For: "6h", Severity: severityWarning,
			Expr:        reason("SiteJoining|RebuildingSite|SiteSwitchoverWaiting|SiteSwitchoverAborted"),
			Summary:     "A first copy, a rebuild or a switchover between the sites of " + c.id() + " has been incomplete for six hours.",
			Description: "There is no usable standby, or the primary site is not the requested one. " + c.run("sites"),
		},
	}
}
