// SPDX-License-Identifier: Apache-2.0

package v1

// ConditionSitesReady is present on a MySQLCluster with spec.sites.
//   - True: one site accepts writes, and the other follows it. Reason PrimarySite or StandbySite.
//   - False: the reason names the state. Available says whether this site serves meanwhile.
const ConditionSitesReady ConditionType = "SitesReady"

// Reasons of the condition SitesReady.
const (
	// ReasonPrimarySite means that this site accepts writes, and the other follows it.
	ReasonPrimarySite Reason = "PrimarySite"
	// ReasonStandbySite means that this site follows the other.
	ReasonStandbySite Reason = "StandbySite"
	// ReasonSiteJoining means that a site is getting its data, or has not begun to follow.
	ReasonSiteJoining Reason = "SiteJoining"
	// ReasonSiteUnconfirmed means that a site stays read-only until the other confirms its term. Restore the link, or
	// fence the other site and force a higher term.
	ReasonSiteUnconfirmed Reason = "SiteUnconfirmed"
	// ReasonSiteLinkLost means that the other site does not report. Check that it runs, and the addresses and Secrets in
	// spec.sites.peers.
	ReasonSiteLinkLost Reason = "SiteLinkLost"
	// ReasonSitesMisconfigured means that spec.sites does not fit the other site. The message has the remedy.
	ReasonSitesMisconfigured Reason = "SitesMisconfigured"
	// ReasonSiteDiverged means that the standby has transactions that the primary site lacks, and does not follow. Or it
	// has other rows, and serves no reads. It keeps its data until you set spec.sites.rebuild.
	ReasonSiteDiverged Reason = "SiteDiverged"
	// ReasonStandbyStalled means that the standby cannot get or apply transactions. The message has the cause.
	ReasonStandbyStalled Reason = "StandbyStalled"
	// ReasonSiteSwitchoverWaiting means that a switchover between sites has not begun. The primary site keeps serving.
	ReasonSiteSwitchoverWaiting Reason = "SiteSwitchoverWaiting"
	// ReasonSwitchingSites means that the writes are moving to another site. No site may accept them meanwhile.
	ReasonSwitchingSites Reason = "SwitchingSites"
	// ReasonSiteSwitchoverAborted means that the primary site has reopened. Fix the cause, and raise the term at both
	// sites to try again.
	ReasonSiteSwitchoverAborted Reason = "SiteSwitchoverAborted"
	// ReasonRebuildingSite means that the standby's data is being backed up and replaced.
	ReasonRebuildingSite Reason = "RebuildingSite"
)
