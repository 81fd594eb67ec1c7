// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestBackupsOfAReplicaAreSuspectFromItsLastCleanPassToItsRepair(t *testing.T) {
	repaired := mysqlv1.ReplicaDifference{Name: "shop-1", CleanTime: spec.Time(now.Add(-5 * time.Hour)), EndTime: spec.Time(now.Add(-2 * time.Hour))}
	for name, test := range map[string]struct {
		difference mysqlv1.ReplicaDifference
		donor      string
		hours      int
		want       bool
	}{
		"before the clean pass":     {repaired, "shop-1", 6, false},
		"after the clean pass":      {repaired, "shop-1", 3, true},
		"after the repair":          {repaired, "shop-1", 1, false},
		"another donor":             {repaired, "shop-2", 3, false},
		"an unknown donor":          {repaired, "", 3, true},
		"never clean, not repaired": {mysqlv1.ReplicaDifference{Name: "shop-1"}, "shop-1", 100, true},
		"at a standby that differs": {mysqlv1.ReplicaDifference{Name: thisSite, CleanTime: repaired.CleanTime}, "shop-2", 3, true},
		"the standby":               {mysqlv1.ReplicaDifference{Name: naming.StandbySite}, "", 3, false},
	} {
		b := finished(mysqlv1.OperationCompleted, time.Duration(test.hours)*time.Hour)
		if b.Status.Donor = test.donor; mayHold(b, test.difference) != test.want {
			t.Errorf("%s: want %t", name, test.want)
		}
	}
}

func TestEarlierBackupsOfAPrimaryThatMayBeWrongAreSuspect(t *testing.T) {
	s := stateWith()
	s.cluster.Status.Primary = "shop-0"
	s.cluster.Status.Verification = &mysqlv1.VerificationStatus{Differences: []mysqlv1.ReplicaDifference{{Name: "shop-1"}}}
	s.cluster.Status.Conditions = []metav1.Condition{{Type: string(mysqlv1.ConditionReplicasVerified), LastTransitionTime: metav1.NewTime(now.Add(-2 * time.Hour))}}
	for age, want := range map[time.Duration]bool{3 * time.Hour: true, time.Hour: false} {
		b := finished(mysqlv1.OperationCompleted, age)
		if b.Status.Donor = "shop-0"; slices.ContainsFunc(s.disputed(), func(d mysqlv1.ReplicaDifference) bool { return mayHold(b, d) }) != want {
			t.Errorf("a backup from %s ago: want %t", age, want)
		}
	}
}

func TestASuspectBackupIsReplaced(t *testing.T) {
	b := finished(mysqlv1.OperationCompleted, time.Hour)
	b.Status.SnapshotID = "a"
	s := stateWith(b)
	if why := s.fullBackupNeeded(); why != "" {
		t.Errorf("a good backup is replaced: %s", why)
	}
	if s.cluster.Status.Backup = (&mysqlv1.ClusterBackupStatus{Suspect: []string{"a"}}); s.fullBackupNeeded() == "" {
		t.Error("a suspect backup is not replaced")
	}
	if s.cluster.Status.Sites = (&mysqlv1.SitesStatus{DiffersSince: spec.Time(now)}); s.fullBackupNeeded() != "" {
		t.Error("a standby that differs takes one backup after another")
	}
}

func TestADrillIsRequestedOnce(t *testing.T) {
	for request, want := range map[string]bool{
		"2026-01-10T11:59:00Z": true,
		"2026-01-10T11:00:00Z": false, // the last one
		"2026-01-11T12:00:00Z": false,
		"now":                  false,
	} {
		s := stateWith(finished(mysqlv1.OperationCompleted, time.Hour))
		s.verifySchedule, s.status.LastVerifyScheduleTime = nil, spec.Time(now.Add(-time.Hour))
		s.cluster.Annotations = map[string]string{naming.AnnotationDrill: request}
		if due := s.dueDrill(); due.IsZero() == want {
			t.Errorf("%s: the drill is due at %s", request, due)
		}
	}
}
