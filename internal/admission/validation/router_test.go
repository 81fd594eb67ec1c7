// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"slices"
	"strings"
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func routerRows() map[string]row {
	return map[string]row{
		"a maximum below the minimum":    {withSpec("router: {maxReplicas: 1}"), "spec.router.maxReplicas", messageRouterMaxReplicas},
		"a target without an autoscaler": {withSpec("router: {targetCPU: 50}"), "spec.router.targetCPU", messageRouterTarget},
		"an image with a space":          {withSpec("router: {image: haproxy 3}"), "spec.router.image", messageRouterImage},
	}
}

func TestInvalidRouterIsRejectedButDoesNotBlockReconciliation(t *testing.T) {
	for name, r := range routerRows() {
		c := valid()
		r.change(&c.Spec)
		if errs := ValidateCreate(c); len(errs) != 1 || errs[0].Field != r.field || errs[0].Detail != r.want {
			t.Errorf("%s: got %v, want %s: %s", name, errs, r.field, r.want)
		}
		if errs := Validate(c); len(errs) > 0 {
			t.Errorf("%s: Validate() = %v, want nothing", name, errs)
		}
	}
}

func TestRouterImageIsReportedAsIgnored(t *testing.T) {
	for image, want := range map[string]bool{"": false, "example.com/haproxy:3": true} {
		got := Warnings(&mysqlv1.MySQLCluster{Spec: mysqlv1.MySQLClusterSpec{Router: &mysqlv1.RouterSpec{Image: image}}})
		if slices.ContainsFunc(got, func(w string) bool { return strings.HasPrefix(w, "spec.router.image: it is ignored") }) != want {
			t.Errorf("the image %q gives the warnings %q", image, got)
		}
	}
}
