// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestNewPasswordInTheEnvironmentOfBackupPodsIsRefused(t *testing.T) {
	with := func(env ...mysqlv1.EnvVar) *mysqlv1.MySQLCluster {
		c := valid()
		c.Spec.Backup = &mysqlv1.BackupSpec{Pods: &mysqlv1.BackupPods{Env: env}}
		return c
	}
	for variable, refused := range map[mysqlv1.EnvVar]bool{
		{Name: "HTTPS_PROXY", Value: "http://u:hunter2@proxy:3128"}: true,
		{Name: "http_proxy", Value: "hunter2@proxy"}:                true,
		{Name: "ENDPOINT", Value: "https://u:hunter2@host/path"}:    true,
		{Name: "HTTPS_PROXY", Value: "http://proxy:3128"}:           false,
		{Name: "CONTACT", Value: "https://host:443/@team"}:          false,
	} {
		c := with(variable)
		for _, errs := range []field.ErrorList{ValidateCreate(c), ValidateUpdate(with(), c)} {
			if len(errs) > 0 != refused || refused && strings.Contains(errs[0].Error(), "hunter2") {
				t.Errorf("%s: got %v", variable.Value, errs)
			}
		}
		scaled := c.DeepCopy()
		scaled.Spec.Replicas = new(int32(5))
		if errs := append(ValidateUpdate(c, scaled), ValidateClusterBackup(c)...); len(errs) > 0 {
			t.Errorf("%s stops an existing cluster: %v", variable.Value, errs)
		}
	}
}
