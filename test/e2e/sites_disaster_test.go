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

// The manual fences a site by hibernating it. It must wake as a standby.
func TestSitesFencedSiteWakesAsAStandby(t *testing.T) {
	p := newSites(t, "one_instance").start(t)
	p.east.passesOn(t, "before")
	mergePatch(t, p.east.c.DeepCopy(), `{"spec":{"hibernate":true}}`)
	becomes(t, p.east.c, siteTimeout, state{mysqlv1.ConditionHibernated, metav1.ConditionTrue, ""})
	for _, s := range p.both() {
		s.patchf(t, `"primary":{"site":"west","term":2},"force":{"term":2}`)
	}
	p.west.opens(t)
	mergePatch(t, p.east.c.DeepCopy(), `{"spec":{"hibernate":false}}`)
	p.west.leads(t)
	p.west.passesOn(t, "after")
}
