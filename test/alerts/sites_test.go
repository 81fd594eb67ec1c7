// SPDX-License-Identifier: Apache-2.0

package alerts

import "testing"

const (
	siteLag     = "mysql_operator_site_lag_seconds{CLUSTER} "
	siteDelay   = "mysql_operator_site_delay_seconds{CLUSTER} "
	siteMissing = "mysql_operator_site_missing_transactions{CLUSTER} "
)

func siteState(role, reason, values string) string {
	return `mysql_operator_site_state{CLUSTER,role="` + role + `",reason="` + reason + `"} ` + values
}

func sites() map[string][]scenario {
	standby := func(reason, values string) string { return siteState("Standby", reason, values) }
	follows := standby("StandbySite", "1x20")
	return map[string][]scenario{
		"MySQLSiteLinkLost": {
			{"the agent restarted", "6m", series(standby("SiteLinkLost", "1x2 stale")), nil},
			{"the link stays down", "6m", series(siteState("Primary", "SiteLinkLost", "1x6")), &firing{}},
		},
		"MySQLSiteLagging": {
			{"it keeps its delay", "20m", series(follows, siteLag+"3610x20", siteDelay+"3600x20"), nil},
			{"at the primary site", "20m", series(siteState("Primary", "PrimarySite", "1x20"), siteLag+"3610x20", siteDelay+"0x20"), nil},
			{"it exceeds its delay", "20m", series(follows, siteLag+"4200x20", siteDelay+"3600x20"), &firing{value: "10m 0s"}},
			{"it stays behind", "20m", series(follows, siteLag+"600x20", siteDelay+"0x20"), &firing{value: "10m 0s"}},
		},
		"MySQLSiteDiverged": {
			{"it follows", "5m", series(follows), nil},
			{"the old site has more", "5m", series(standby("SiteDiverged", "1x5")), &firing{}},
		},
		"MySQLStandbyStalled": {
			{"it has recovered", "20m", series(standby("StandbyStalled", "1x5 stale")), nil},
			{"the cause changes", "16m", series(standby("StandbyStalled", "1x8 stale"), standby("SitesMisconfigured", "_x9 1x9")), &firing{}},
		},
		"MySQLSiteSwitchoverStuck": {
			{"it has not begun", "5m", series(standby("SiteSwitchoverWaiting", "1x5")), nil},
			{"the link fails at the handover", "3m", series(siteState("Closing", "SwitchingSites", "1 stale"), standby("SiteUnconfirmed", "_ 1x5")), &firing{}},
		},
		"MySQLSiteChangeIncomplete": {
			{"a long copy", "5h", series(standby("SiteJoining", "1x400")), nil},
			{"it never follows", "6h", series(standby("RebuildingSite", "1x99 stale"), standby("SiteJoining", "_x100 1x300")), &firing{}},
			{"it never switches", "6h", series(standby("SiteSwitchoverWaiting", "1x99 stale"), standby("SiteSwitchoverAborted", "_x100 1x300")), &firing{}},
		},
	}
}

func TestSiteRaisesOnlyTheExpectedAlerts(t *testing.T) {
	const noArchive = `mysql_operator_backup_condition{CLUSTER,condition="BinlogsArchived",status="Unknown",reason="ArchiverUnavailable"} 1x60`
	down := []object{{"labels": `{alertname="MySQLClusterNotWritable"}`, "value": 1}, {"labels": `{alertname="MySQLInstancesMissing"}`, "value": 1}}
	for name, test := range map[string]struct {
		lines []string
		want  []object
	}{
		"first copy while the operator restarts": {lines: series(siteState("Standby", "SiteJoining", "1x20 stale _x2 1x40"), noArchive)},
		"rebuild":                                {lines: series(siteState("Rebuilding", "RebuildingSite", "1x60"), siteMissing+"5x60", noArchive)},
		"healthy standby with a delay": {lines: series(
			siteState("Standby", "StandbySite", "1x60"), siteLag+"3605x60", siteDelay+"3600x60", siteMissing+"900x60",
			"mysql_instance_open{POD0} 0x60", "mysql_instance_following{POD0} 1x60",
			"mysql_instance_ready{POD0} 1x60", "mysql_instance_ready{POD1} 1x60", "mysql_instance_ready{POD2} 1x60")},
		"failed standby that has data":        {series(siteState("Standby", "SiteJoining", "1x60"), siteMissing+"0x60"), down},
		"failed primary site during the copy": {series(siteState("Primary", "SiteJoining", "1x60")), down},
	} {
		group := testGroup(name, test.lines)
		group["promql_expr_test"] = []object{{
			"expr": `count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[2h]))`, "eval_time": "60m", "exp_samples": test.want,
		}}
		promtool(t, rules(t), group)
	}
}
