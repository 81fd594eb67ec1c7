// SPDX-License-Identifier: Apache-2.0

package site

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestStandbyKnowsThatItDiffersUntilThatEnds(t *testing.T) {
	clean := new(metav1.Unix(1000, 0))
	for name, end := range map[string]func(*world){
		"found equal":     func(w *world) { w.east.c.Status.Verification = nil },
		"of another copy": func(w *world) { w.east.c.Status.Verification.Differences[0].Incarnation = "earlier" },
		"promoted":        func(w *world) { w.west.force(2, "") },
	} {
		w := newWorld().settle()
		w.east.c.Status.Verification = &mysqlv1.VerificationStatus{Differences: []mysqlv1.ReplicaDifference{
			{Name: naming.StandbySite, Incarnation: w.west.c.Status.Sites.Timeline, CleanTime: clean},
		}}
		w.settle().east.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonSiteDiverged, "has other data")
		w.west.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSiteDiverged, "serves no reads")
		w.cut, w.west.received = true, nil
		if w.settle(); !w.west.c.Status.Sites.DiffersSince.Equal(clean) || w.east.c.Status.SiteDiffers() {
			t.Errorf("without the link, east has %+v, and west %+v", w.east.c.Status.Sites, w.west.c.Status.Sites)
		}
		w.cut = false
		if end(w); w.settle().west.c.Status.SiteDiffers() {
			t.Errorf("%s: it still differs: %+v", name, w.west.c.Status.Sites)
		}
	}
}
