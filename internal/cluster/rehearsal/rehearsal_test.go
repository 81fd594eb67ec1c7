// SPDX-License-Identifier: Apache-2.0

package rehearsal

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

type cluster = mysqlv1.MySQLCluster

func start() time.Time { return time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC) }

func of84() *cluster {
	return &cluster{
		Namespace: "prod", Name: "shop", UID: "uid", Generation: 1,
		Spec: mysqlv1.MySQLClusterSpec{Version: "8.4.2", Backup: &mysqlv1.BackupSpec{}},
		Status: mysqlv1.MySQLClusterStatus{
			Replicas: 3, ReadyReplicas: 3, MySQL: &mysqlv1.MySQLStatus{Version: "8.4.2"}, HA: &mysqlv1.HAStatus{ClusterUID: "t1", Bootstrapped: true},
			Backup:  &mysqlv1.ClusterBackupStatus{LastSuccessfulTime: new(metav1.NewTime(start()))},
			Rollout: &mysqlv1.RolloutStatus{Phase: mysqlv1.RolloutPending},
		},
	}
}

func ask(c *cluster, version string) {
	c.Annotations = map[string]string{naming.AnnotationRehearse: fmt.Sprintf(`{"id":"one","object":"uid","version":%q}`, version)}
	c.Status.Rehearsal = Answer(c, start())
}

func upgrade(c *cluster) { c.Spec.Version, c.Generation = "9.7.4", c.Generation+1 }

func TestRequestThatCannotRunFailsWithTheRemedy(t *testing.T) {
	for _, test := range []struct {
		version, want string
		change        func(*cluster)
	}{
		{"9.7.4", "set spec.backup", func(c *cluster) { c.Spec.Backup = nil }},
		{"9.7.4", "wait until it is Ready", func(c *cluster) { c.Status.MySQL = nil }},
		{"9.7.4", "spec.image is set", func(c *cluster) { c.Spec.Image = "mirror/mysql:8.4.2" }},
		{"9.7.4", "upgrade to 8.4 first", func(c *cluster) { c.Spec.Version, c.Status.MySQL.Version = "8.0.32", "8.0.32" }},
		{"8.0.32", "cannot be downgraded", func(*cluster) {}},
		{"8.4.2", "name the version", func(*cluster) {}},
		{"", "name the version", func(*cluster) {}},
		{"other/image", "other/image", func(*cluster) {}},
	} {
		c := of84()
		test.change(c)
		ask(c, test.version)
		if s := c.Status.Rehearsal; s.Phase != mysqlv1.RehearsalFailed || !strings.Contains(s.Message, test.want) || Answer(c, start()) != nil {
			t.Errorf("got %+v, want one failure with %q", s, test.want)
		}
	}
}

func TestRequestOfAnotherObjectIsIgnored(t *testing.T) {
	c := of84()
	c.UID = "restored"
	if ask(c, "9.7.4"); c.Status.Rehearsal != nil {
		t.Errorf("got %+v", c.Status.Rehearsal)
	}
}

func TestOnlyAnUpgradeOfTheSeriesWithBackupsIsRehearsed(t *testing.T) {
	for name, change := range map[string]func(*cluster){
		"a patch":    func(c *cluster) { c.Spec.Version = "8.4.6" },
		"no backups": func(c *cluster) { c.Spec.Backup = nil },
		"a standby":  func(c *cluster) { c.Status.HA.Following = true },
	} {
		c := of84()
		upgrade(c)
		if change(c); Judge(c, start()) != (Verdict{}) {
			t.Errorf("%s is rehearsed", name)
		}
	}
}

func TestEarlierCheckCountsOnlyWhileItApplies(t *testing.T) {
	for name, test := range map[string]struct {
		change  func(*cluster)
		age     time.Duration
		repeats bool
	}{
		"recent":           {change: func(*cluster) {}, age: time.Hour},
		"old":              {change: func(*cluster) {}, age: maxAge, repeats: true},
		"of this spec":     {change: func(c *cluster) { c.Status.Rehearsal.Generation = c.Generation }, age: 7 * maxAge},
		"another sql_mode": {change: func(c *cluster) { c.Spec.MySQL.MyCnf = "sql_mode = ANSI" }, repeats: true},
		"more connections": {change: func(c *cluster) { c.Spec.MySQL.MyCnf = "max_connections = 500" }},
		"restored data":    {change: func(c *cluster) { c.Status.HA.ClusterUID = "t2" }, repeats: true},
		"failed":           {change: func(c *cluster) { c.Status.Rehearsal.Report = nil }, repeats: true},
	} {
		c := of84()
		ask(c, "9.7.4")
		c.Status.Rehearsal = Completed(*c.Status.Rehearsal, mysqlv1.RehearsalReport{}, start())
		upgrade(c)
		test.change(c)
		v := Judge(c, start().Add(test.age))
		if (v != Verdict{}) != test.repeats || test.repeats && (!v.Start.Automatic || v.Start.Request != "one") {
			t.Errorf("%s: got %+v", name, v)
		}
	}
}

func TestRehearsalStops(t *testing.T) {
	for _, test := range []struct {
		want      string
		automatic bool
		age       time.Duration
		change    func(*cluster)
	}{
		{"", false, time.Hour, upgrade},
		{"", true, time.Hour, func(*cluster) {}},
		{"did not finish", true, Timeout, func(*cluster) {}},
		{"removed", false, 0, func(c *cluster) { c.Annotations = nil }},
		{"changed", true, 0, func(c *cluster) { c.Spec.Version = "8.4.2" }},
		{"began without it", true, 0, func(c *cluster) { c.Status.Rollout.Phase = mysqlv1.RolloutCanary }},
	} {
		c := of84()
		if ask(c, "9.7.4"); test.automatic {
			upgrade(c)
			c.Annotations, c.Status.Rehearsal = nil, nil
			c.Status.Rehearsal = Judge(c, start()).Start
		}
		test.change(c)
		if _, why := Continue(c, start().Add(test.age)); (why == "") != (test.want == "") || !strings.Contains(why, test.want) {
			t.Errorf("it stops because %q, want %q", why, test.want)
		}
	}
}

func TestJobWaitsForABackupOfTheCurrentSeries(t *testing.T) {
	c := of84()
	if why := WhyWait(c); why != "" {
		t.Errorf("it waits because %s", why)
	}
	c.Status.MySQL.UpgradeTime = new(metav1.NewTime(start().Add(time.Minute)))
	if why := WhyWait(c); !strings.Contains(why, "no backup of MySQL 8.4.2") {
		t.Errorf("it waits because %q", why)
	}
}
