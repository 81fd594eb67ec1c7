// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// The sample must run without a bucket, so it cannot avoid the warning about backups on a PVC.
func TestSampleWarnsOnlyOfBackupPVC(t *testing.T) {
	text, err := os.ReadFile("../../../config/samples/mysql_v1_mysqlcluster.yaml")
	if err != nil {
		t.Fatal(err)
	}
	cluster := &mysqlv1.MySQLCluster{}
	if err := yaml.UnmarshalStrict(text, cluster); err != nil {
		t.Fatal(err)
	}
	if errs := ValidateCreate(cluster); len(errs) > 0 {
		t.Errorf("the sample is invalid: %v", errs)
	}
	if diff := cmp.Diff([]string{warningDefaultPVC}, Warnings(cluster)); diff != "" {
		t.Errorf("warnings mismatch (-want +got):\n%s", diff)
	}
	cluster.Spec.Backup.StoragePath = "s3://backups/prod"
	if warnings := Warnings(cluster); len(warnings) > 0 {
		t.Errorf("with a bucket, the sample has the warnings %q", warnings)
	}
}
