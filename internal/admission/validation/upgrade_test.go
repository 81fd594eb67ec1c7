// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"slices"
	"strings"
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestVersionChangeIsComparedWithTheData(t *testing.T) {
	for name, c := range map[string]struct{ data, from, to, image, want string }{
		"the next series":                {data: "8.0.32", from: "8.0.32", to: "8.4.2"},
		"reverting a failed upgrade":     {data: "8.0.32", from: "8.4.2", to: "8.0.32"},
		"a skipped series":               {data: "8.0.32", from: "8.0.32", to: "9.7.4", want: "upgrade to 8.4 first"},
		"a second step before the first": {data: "8.0.32", from: "8.4.2", to: "9.7.4", want: "upgrade to 8.4 first"},
		"a downgrade of upgraded data":   {data: "8.4.2", from: "8.4.2", to: "8.0.32", want: "cannot be downgraded"},
		"a patch downgrade":              {data: "8.4.2", from: "8.4.2", to: "8.4.0"},
		"a forbidden patch downgrade":    {data: "8.0.33", from: "8.0.33", to: "8.0.32", want: "neither open nor clone"},
		"a tag without a patch":          {data: "8.0.33", from: "8.0.33", image: "mysql:8.0"},
		"a tag overrides the version":    {data: "8.4.2", from: "8.4.2", to: "8.4.2", image: "mysql:8.0", want: "spec.image"},
		"a custom image":                 {data: "8.4.2", from: "8.4.2", to: "9.7.4", image: "shop-db:1.2.3"},
	} {
		old, updated := valid(), valid()
		old.Spec.Version, old.Status.MySQL = c.from, &mysqlv1.MySQLStatus{Version: c.data}
		updated.Spec.Version, updated.Spec.Image = c.to, c.image
		err := ValidateUpdate(old, updated).ToAggregate()
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: ValidateUpdate() = %v, want %q", name, err, c.want)
		}
	}
}

func TestMySQL80IsAcceptedWithAWarning(t *testing.T) {
	c := valid()
	c.Spec.Version = "8.0.32"
	if errs := ValidateCreate(c); len(errs) > 0 || !slices.Contains(Warnings(c), warningEndOfLife) {
		t.Errorf("got the errors %v and the warnings %q, want only the end-of-life warning", errs, Warnings(c))
	}
}

func TestSeriesUpgradeWarnsOfThePointOfNoReturn(t *testing.T) {
	old := valid()
	old.Spec.Version, old.Spec.Backup, old.Status.MySQL = "8.4.2", nil, &mysqlv1.MySQLStatus{Version: "8.4.2"}
	updated := old.DeepCopy()
	updated.Spec.Version = "9.7.4"
	if got := strings.Join(NewWarnings(old, updated), "\n"); !strings.Contains(got, "WayBack is True") || !strings.Contains(got, "no backup") {
		t.Errorf("warnings = %q", got)
	}
	updated.Spec.Replicas = new(int32(2))
	if got := strings.Join(NewWarnings(old, updated), "\n"); !strings.Contains(got, "cannot be undone") || !strings.Contains(got, "needs three instances") {
		t.Errorf("warnings for two instances = %q", got)
	}
	if got := warnOfSeriesUpgrade(updated, old); got != nil {
		t.Errorf("reverting the upgrade warns: %q", got)
	}
}

func TestWayBackAllowsItsSeriesAndWarnsOfItsEnd(t *testing.T) {
	old := valid()
	old.Spec.Version, old.Status.MySQL = "9.7.4", &mysqlv1.MySQLStatus{Version: "9.7.4"}
	old.Status.Rollout = &mysqlv1.RolloutStatus{WayBack: &mysqlv1.WayBackStatus{Series: "8.4"}}
	updated := old.DeepCopy()
	for to, allowed := range map[string]bool{"8.4.2": true, "8.0.32": false} {
		updated.Spec.Version = to
		if errs := ValidateUpdate(old, updated); (len(errs) == 0) != allowed {
			t.Errorf("the change to %s: %v", to, errs)
		}
	}
	updated.Spec.Version, updated.Spec.Replicas = "9.7.4", new(int32(2))
	if got := strings.Join(NewWarnings(old, updated), "\n"); !strings.Contains(got, "ends the way back to MySQL 8.4") {
		t.Errorf("warnings = %q", got)
	}
}
