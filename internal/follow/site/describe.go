// SPDX-License-Identifier: Apache-2.0

package site

import (
	"cmp"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

const (
	remedyRebuild    = "to back up and replace the standby's data, set spec.sites.rebuild there"
	messageUnrelated = "the sites have unrelated histories, with no transaction in common; check spec.sites.peers, or " + remedyRebuild
	remedyForce      = "if the other site is lost, fence it and set spec.sites.force with a higher term"
)

// finding is a reason and a message for the condition SitesReady. The zero value is none.
type finding struct {
	reason  mysqlv1.Reason
	message string
}

// Condition returns SitesReady, which is empty if it is absent.
func Condition(status mysqlv1.MySQLClusterStatus) metav1.Condition {
	return ptr.Deref(meta.FindStatusCondition(status.Conditions, string(mysqlv1.ConditionSitesReady)), metav1.Condition{})
}

func shorten(text string) string {
	const longest = 2048
	return strings.ToValidUTF8(text[:min(len(text), longest)], "")
}

func (t *transition) setCondition() {
	var f finding
	for _, describe := range []func() finding{t.describeWork, t.describeSuspension, t.describeContact, t.describeTerm, t.describeStandby, t.describeRequest} {
		if f = describe(); f.reason != "" {
			break
		}
	}
	status := metav1.ConditionFalse
	if f.reason == "" {
		f, status = t.describeHealth(), metav1.ConditionTrue
	}
	if leftovers := Leftovers(t.status, t.Report); leftovers != "" {
		f.message += "; " + leftovers
	}
	meta.SetStatusCondition(&t.cluster.Status.Conditions, metav1.Condition{
		Type: string(mysqlv1.ConditionSitesReady), Status: status, Reason: string(f.reason), Message: shorten(f.message),
		ObservedGeneration: t.cluster.Generation, LastTransitionTime: metav1.NewTime(t.Now),
	})
}

func (t *transition) describeWork() finding {
	switch role, ha := t.status.Role, ptr.Deref(t.cluster.Status.HA, mysqlv1.HAStatus{}); {
	case role == mysqlv1.SiteRebuilding:
		return t.describeRebuild()
	case role == mysqlv1.SiteClosing:
		return finding{mysqlv1.ReasonSwitchingSites, "stopping the writes, and waiting until the other site has them all"}
	case role == mysqlv1.SiteForcing:
		return finding{mysqlv1.ReasonSwitchingSites, cmp.Or(t.whyNoForce(), "applying what can still be read before the forced promotion; "+
			cmp.Or(t.Obstacle, t.Report.Problem, "that pauses while a replica or a backup clones the primary"))}
	case role == mysqlv1.SitePrimary && ha.Following:
		return finding{mysqlv1.ReasonSwitchingSites, "this site holds the term; " + cmp.Or(t.Obstacle, "its primary is opening")}
	case forceRequested(t.cluster):
		return finding{mysqlv1.ReasonSiteSwitchoverWaiting, t.whyNoForce()}
	case t.refusal != "":
		return finding{mysqlv1.ReasonSitesMisconfigured, t.refusal}
	}
	return t.describeSeries()
}

func (t *transition) describeSeries() finding {
	if t.inContact() {
		if primary, standby := t.pair(); primary.Leads() && CheckSeries(standby.Version, primary.Version) != "" {
			return finding{mysqlv1.ReasonSitesMisconfigured, CheckSeries(standby.Version, primary.Version)}
		}
	}
	return finding{}
}

// describeContact finds nothing only if there is a peer with a current state.
func (t *transition) describeContact() finding {
	self, silence := t.self(), "site "+t.spec.Peers[0].Name+" does not report: "+t.Report.Silence
	switch restore := t.cluster.Status.Restore; {
	case self.Timeline == "" && restore != nil:
		return finding{mysqlv1.ReasonSiteJoining, "this site is getting its data: " + restore.Message}
	case self.Timeline == "":
		return finding{mysqlv1.ReasonSiteJoining, "this site is starting"}
	case t.inContact():
		return finding{}
	case t.Report.Silence == "":
		return finding{mysqlv1.ReasonSiteJoining, "waiting for the instances of both sites, to compare their histories"}
	case !self.Leads() && (self.holdsTerm() || self.Primary.Term == 0):
		return finding{mysqlv1.ReasonSiteUnconfirmed, silence + "; " + remedyForce}
	case self.PeerTicket == "":
		return finding{mysqlv1.ReasonSiteJoining, silence}
	}
	return finding{mysqlv1.ReasonSiteLinkLost, silence}
}

func (t *transition) describeTerm() finding {
	self, peer := t.self(), *t.peer
	switch {
	case conflict(self, peer):
		return finding{mysqlv1.ReasonSiteUnconfirmed, fmt.Sprintf("term %d names both sites, so neither accepts writes; "+
			"name one with a higher term at both, and force it if both were written to", self.Primary.Term)}
	case peer.Timeline != "" && sourceLost(self, peer):
		return finding{mysqlv1.ReasonSiteUnconfirmed, "the primary site was recreated without its data, so its last writes may be lost; " +
			"force a higher term at the standby, which first applies the old archive if there is one"}
	case self.Primary.Term == 0:
		return finding{mysqlv1.ReasonSiteUnconfirmed, "the sites have not agreed on a term; set the same spec.sites.primary at both"}
	case self.Leads() && peer.Leads():
		return finding{mysqlv1.ReasonSwitchingSites, "site " + peer.Name + " has not closed for the new term; fence it if this persists"}
	case peer.Role == mysqlv1.SiteClosing:
		return finding{mysqlv1.ReasonSwitchingSites, "applying the last transactions of site " + peer.Name}
	case !self.Leads() && !peer.Leads():
		return finding{mysqlv1.ReasonSwitchingSites, "site " + self.Primary.Site + " opens once the other is read-only and it has all " +
			"transactions; " + cmp.Or(problemOf(self, peer), problemOf(peer, self), "if this persists, force a higher term at the site whose data you want")}
	}
	return finding{}
}

// cancelFirst continues the advice to rebuild a standby whose spec asks for its promotion, and otherwise returns "".
// Admission accepts only a rebuild in the spec's term, which does not begin before the other site leads in that term.
func cancelFirst(source, standby State) string {
	if standby.Wanted.Site != standby.Name || standby.Wanted.Term < source.Primary.Term {
		return ""
	}
	return fmt.Sprintf("; a rebuild needs the switchover to be canceled: set spec.sites.primary to site %s and term %d at both sites, "+
		"and give rebuild that term", source.Name, max(source.Wanted.Term, standby.Wanted.Term)+1)
}

func problemOf(standby, source State) string {
	if standby.Problem == "" {
		return ""
	}
	return standby.Problem + cancelFirst(source, standby)
}

func (t *transition) describeStandby() finding {
	switch primary, standby := t.pair(); {
	case standby.Role == mysqlv1.SiteRebuilding:
		return finding{mysqlv1.ReasonRebuildingSite, "site " + standby.Name + " is being rebuilt"}
	case standby.Timeline == "":
		return finding{mysqlv1.ReasonSiteJoining, "site " + standby.Name + " is getting its data"}
	case t.status.DivergedGTIDSet != "" && unrelated(primary, standby):
		return finding{mysqlv1.ReasonSiteDiverged, messageUnrelated + cancelFirst(primary, standby)}
	case t.status.DivergedGTIDSet != "":
		return finding{mysqlv1.ReasonSiteDiverged, fmt.Sprintf("site %s has transactions that site %s lacks (status.sites.divergedGTIDSet), "+
			"and keeps them; %s%s", standby.Name, primary.Name, remedyRebuild,
			cmp.Or(cancelFirst(primary, standby), fmt.Sprint(", with primary and rebuild at term ", primary.Primary.Term)))}
	case differs(standby, primary):
		return describeDifference(standby, primary)
	case standby.Problem != "":
		return finding{mysqlv1.ReasonStandbyStalled, "at site " + standby.Name + ": " + problemOf(standby, primary)}
	case primary.Executed == nil:
		return finding{mysqlv1.ReasonSiteJoining, "waiting for the primary of site " + primary.Name}
	case standby.Transport == "":
		return finding{mysqlv1.ReasonSiteJoining, "site " + standby.Name + " does not follow yet: " + cmp.Or(standby.Obstacle,
			"its primary is connecting, or is the donor of a clone")}
	}
	return finding{}
}

func (t *transition) describeRequest() finding {
	switch wanted, s := t.spec.Primary, t.status; {
	case wanted.Term <= s.Primary.Term && wanted != s.Primary:
		return finding{mysqlv1.ReasonSitesMisconfigured, fmt.Sprintf("spec.sites.primary has no effect, because term %d names site %s; "+
			"set that, or a higher term", s.Primary.Term, s.Primary.Site)}
	case !t.switchoverRequested():
		return finding{}
	case s.AbortedTerm == wanted.Term:
		return finding{mysqlv1.ReasonSiteSwitchoverAborted, s.AbortCause + "; to try again, raise the term at both sites"}
	}
	return finding{mysqlv1.ReasonSiteSwitchoverWaiting, cmp.Or(t.whyNoSwitchover(), "this site is ready; if this persists, see SitesReady at site "+t.peer.Name)}
}

func (t *transition) describeHealth() finding {
	primary, standby := t.pair()
	f := finding{mysqlv1.ReasonStandbySite, fmt.Sprintf("site %s follows site %s by %s", standby.Name, primary.Name, strings.ToLower(standby.Transport))}
	if t.self().Leads() {
		f.reason = mysqlv1.ReasonPrimarySite
	}
	if accounts := t.status.DifferentPasswords; len(accounts) > 0 {
		f.message += "; a promotion would change the passwords of these accounts, so give them equal Secrets (passwordSecretRef) at both sites: " + strings.Join(accounts, ", ")
	}
	return f
}
