// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

func TestSitesForcedPromotionAndReturn(t *testing.T) {
	p := newSites(t, "one_instance").startThroughRelays(t, 0)
	p.east.passesOn(t, "before")
	mergePatch(t, p.east.c.DeepCopy(), `{"metadata":{"annotations":{"`+naming.AnnotationPaused+`":"true"}}}`)
	p.setLatency(partitioned)
	p.west.reports(t, mysqlv1.ReasonSiteLinkLost, "")
	// The sites keep separate ledgers, because both accept writes during the partition.
	verifyLoad(t, application(t, p.east.c).load(t, "-rows-only", "-pause", "50ms"), func(*framework.Load) {
		p.west.patchf(t, `"primary":{"site":"west","term":2},"force":{"term":2}`)
		p.west.opens(t)
	})
	const digest = "SELECT COUNT(*), BIT_XOR(copy) FROM app.ledger"
	lost := p.east.sql(t, digest)
	verifyLoad(t, application(t, p.west.c).load(t, "-rows-only", "-pause", "50ms"), func(*framework.Load) {
		p.setLatency(0)
		p.east.answers(t, "SELECT @@super_read_only", "1")
		mergePatch(t, p.east.c.DeepCopy(), `{"metadata":{"annotations":null}}`)
		p.west.reports(t, mysqlv1.ReasonSiteDiverged, "")
		becomes(t, p.east.c, siteTimeout, state{mysqlv1.ConditionReady, metav1.ConditionFalse, mysqlv1.ReasonSiteDiverged})
		p.east.answers(t, digest, lost)
		p.east.patchf(t, `"primary":{"site":"west","term":2},"rebuild":{"term":2}`)
		p.west.leads(t)
	})
	p.east.answers(t, digest, p.west.sql(t, digest))
	backup := &mysqlv1.ObjectReference{Name: read(t, p.east.c).Status.Sites.RebuildBackup}
	recovered(t, p.east.c.Namespace, "saved", mysqlv1.RecoverySpec{BackupRef: backup}).expect(t, digest, lost)
	p.term = 2
	p.commit(t, p.east)
	p.east.leads(t)
	p.east.passesOn(t, "back")
}

func TestSitesDelayedStandbyIsPromotedBeforeADrop(t *testing.T) {
	p := newSites(t, "one_instance").withArchive(t)
	p.west.c.Spec.Replicas, p.west.c.Spec.Sites.Delay = new(int32(3)), &metav1.Duration{Duration: time.Hour}
	p.start(t)
	reader, writer := application(t, p.west.c), application(t, p.east.c)
	verifyLoad(t, writer.load(t, "-rows-only", "-pause", "50ms"), func(*framework.Load) { p.west.failsOver(t) })
	p.east.leads(t)
	eventually(t, time.Minute, func() error {
		got, err := reader.sql(t.Context(), naming.ServiceRO(reader.cluster), "SHOW TABLES")
		if err == nil && got != "notes" {
			t.Fatalf("the delayed standby has the tables %q, want only notes", got)
		}
		return err
	})
	const digest = "SELECT COUNT(*), BIT_XOR(copy) FROM app.ledger"
	want, drop := p.east.sql(t, digest), p.east.sql(t, "DROP TABLE app.ledger; "+lastGTID)
	p.west.await(t, "lag", func(c *mysqlv1.MySQLCluster) bool { return ptr.Deref(c.Status.Sites.LagSeconds, 0) > 5 })
	p.west.patchf(t, `"primary":{"site":"west","term":2},"force":{"term":2,"beforeGTID":"%s000"}`, drop)
	p.west.reports(t, mysqlv1.ReasonSiteSwitchoverWaiting, "has not reported")
	p.west.patchf(t, `"force":{"beforeGTID":%q}`, drop)
	p.west.opens(t)
	reader.expect(t, digest, want)
	p.east.reports(t, mysqlv1.ReasonSiteDiverged, "")
}

// The old site returns as a new object with its old manifest, and must not open meanwhile.
func TestSitesFallBackToTheArchiveAndLoseASite(t *testing.T) {
	p := newSites(t, "one_instance").withArchive(t).startThroughRelays(t, 0)
	p.underLoad(t, func(*framework.Load) {
		for _, step := range []struct {
			latency   time.Duration
			transport string
		}{{partitioned, "by archive"}, {0, "by stream"}, {partitioned, "by archive"}} {
			p.setLatency(step.latency)
			p.west.reports(t, mysqlv1.ReasonStandbySite, step.transport)
			p.east.passesOn(t, time.Now().Format(time.StampMicro))
		}
	})
	must(t, env.Delete(t.Context(), p.east.c.DeepCopy()))
	awaitRemoval(t, p.east.c.DeepCopy())
	p.west.killAgent(t)
	p.west.patchf(t, `"primary":{"site":"west","term":2},"force":{"term":2}`)
	p.west.opens(t)
	must(t, env.Create(t.Context(), p.east.c.DeepCopy()))
	p.east.await(t, "a complaint about the term", func(c *mysqlv1.MySQLCluster) bool {
		if ha := c.Status.HA; ha != nil && ha.Bootstrapped && !ha.Following {
			t.Fatal("the recreated site accepts writes")
		}
		return strings.Contains(describeSite(c), "term 2 names site west")
	})
	p.west.passesOn(t, "returned")
}

// The manual fences a site by hibernating it. It must wake as a standby, even without the link.
func TestSitesFencedSiteWakesAsAStandby(t *testing.T) {
	p := newSites(t, "one_instance").startThroughRelays(t, 0)
	staging := naming.StagingPrefix("unfinished")
	p.east.sql(t, "CREATE DATABASE "+staging)
	p.east.passesOn(t, "before")
	mergePatch(t, p.east.c.DeepCopy(), `{"spec":{"hibernate":true}}`)
	becomes(t, p.east.c, siteTimeout, state{mysqlv1.ConditionHibernated, metav1.ConditionTrue, ""})
	p.setLatency(partitioned)
	p.west.reports(t, mysqlv1.ReasonSiteLinkLost, "")
	p.west.patchf(t, `"primary":{"site":"west","term":2},"force":{"term":2}`)
	p.west.opens(t)
	mergePatch(t, p.east.c.DeepCopy(), `{"spec":{"hibernate":false,"sites":{"primary":{"site":"west","term":2}}}}`)
	p.east.reports(t, mysqlv1.ReasonSiteUnconfirmed, "woke")
	p.east.answers(t, "SELECT @@offline_mode, @@super_read_only", "0\t1")
	p.east.patchf(t, `"force":{"term":2}`)
	p.east.reports(t, mysqlv1.ReasonSiteUnconfirmed, "has forced site west")
	p.setLatency(0)
	p.west.leads(t)
	p.west.passesOn(t, "after")
	p.west.reports(t, mysqlv1.ReasonPrimarySite, staging)
	p.west.sql(t, "DROP DATABASE "+staging)
	p.west.await(t, "no leftovers", func(c *mysqlv1.MySQLCluster) bool { return len(c.Status.Sites.Unfinished) == 0 })
}

func TestSitesRecreatedStandbyReadsTheArchiveWhenForced(t *testing.T) {
	p := newSites(t, "one_instance").withArchive(t).withoutStream()
	p.west.c.Spec.Sites.Delay = &metav1.Duration{Duration: time.Hour}
	p.start(t)
	p.east.sql(t, "INSERT INTO app.notes VALUES ('withheld')")
	mergePatch(t, p.east.c.DeepCopy(), `{"spec":{"hibernate":true}}`)
	becomes(t, p.east.c, siteTimeout, state{mysqlv1.ConditionHibernated, metav1.ConditionTrue, ""})
	must(t, env.Delete(t.Context(), p.west.c.DeepCopy()))
	awaitRemoval(t, p.west.c.DeepCopy())
	must(t, env.Create(t.Context(), p.west.c.DeepCopy()))
	p.west.await(t, "its data", func(c *mysqlv1.MySQLCluster) bool { return c.Status.Sites.ClosedGTIDSet != nil })
	p.west.answers(t, "SELECT COUNT(*) FROM app.notes", "0")
	p.west.patchf(t, `"primary":{"site":"west","term":2},"force":{"term":2}`)
	p.west.opens(t)
	p.west.answers(t, allNotes, "withheld")
}

func TestSitesReportAnXACommitAtTheStandby(t *testing.T) {
	p := newSites(t, "one_instance").start(t)
	p.east.sql(t, "XA START 'x'; INSERT INTO app.notes VALUES ('prepared'); XA END 'x'; XA PREPARE 'x'")
	p.east.passesOn(t, "later")
	p.west.sql(t, "XA COMMIT 'x'")
	p.west.reports(t, mysqlv1.ReasonSiteDiverged, "rebuild")
	p.east.sql(t, "XA ROLLBACK 'x'")
	for _, s := range p.both() {
		s.patchf(t, `"primary":{"site":"west","term":2}`)
	}
	p.east.reports(t, mysqlv1.ReasonSiteDiverged, "site east and term 3")
	for _, s := range p.both() {
		s.patchf(t, `"primary":{"site":"east","term":3},"rebuild":{"term":3}`)
	}
	p.east.leads(t)
	p.west.answers(t, allNotes, "later")
}
