// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"os"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestFirstManifestsCauseNoWarning(t *testing.T) {
	for _, file := range []string{"README.md", "config/samples/mysql_v1_mysqlcluster.yaml"} {
		content, err := os.ReadFile("../../../" + file)
		if err != nil {
			t.Fatal(err)
		}
		text := string(content)
		if _, block, found := strings.Cut(text, "```yaml\n"); found {
			text, _, _ = strings.Cut(block, "```")
		}
		cluster := &mysqlv1.MySQLCluster{}
		if err := yaml.UnmarshalStrict([]byte(text), cluster); err != nil {
			t.Fatal(err)
		}
		if errs, warnings := ValidateCreate(cluster), Warnings(cluster); len(errs)+len(warnings) > 0 || cluster.Spec.Backup == nil {
			t.Errorf("%s has the errors %v, the warnings %q and the backup settings %v", file, errs, warnings, cluster.Spec.Backup)
		}
	}
}
