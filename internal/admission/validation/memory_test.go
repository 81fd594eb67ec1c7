// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestMemoryWarningsNameTheRemedy(t *testing.T) {
	for _, test := range []struct{ limit, settings, want string }{
		{"64Gi", "", `^$`},
		{"512Mi", "", `set at least 1Gi\n.*rows of 8Mi`},
		{"1Gi", "", `^[^\n]*rows of 33Mi[^\n]*$`},
		{"32Gi", "max_connections = 10000", `set at least \d+Gi, or lower max_connections$`},
		{"32Gi", "innodb_buffer_pool_size = 31GB", `or lower innodb_buffer_pool_size$`},
		{"32Gi", "sort_buffer_size = 512M", `sorts use more than 512Mi`},
		{"32Gi", "thread_cache_size = 50", `thread_cache_size above 0`},
	} {
		old, updated := &mysqlv1.MySQLCluster{Spec: *calm()}, &mysqlv1.MySQLCluster{Spec: *calm()}
		updated.Spec.UpdateStrategy.Mode, updated.Spec.MySQL.MyCnf = mysqlv1.UpdateManual, "[mysqld]\n"+test.settings
		updated.Spec.Resources.Limits[corev1.ResourceMemory] = resource.MustParse(test.limit)
		if got := strings.Join(NewWarnings(old, updated), "\n"); !regexp.MustCompile(test.want).MatchString(got) {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}
