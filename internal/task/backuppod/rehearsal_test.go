// SPDX-License-Identifier: Apache-2.0

package backuppod_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestStatementsOfARehearsalRunWithoutStoreOrCredentials(t *testing.T) {
	p := newPod(t, task.KindRehearsal)
	p.Cluster.Spec.Version, p.UpgradeImage, p.Task.Rehearsal = "8.4.2", "mysql:9.7.4", &task.Rehearsal{}
	p.Cluster.Spec.Backup = &mysqlv1.BackupSpec{Pods: &mysqlv1.BackupPods{Env: []mysqlv1.EnvVar{{Name: "AWS_SECRET_ACCESS_KEY", Value: "x"}}}}
	template, _ := build(t, p)
	var got []string
	for _, c := range slices.Concat(template.Spec.InitContainers, template.Spec.Containers) {
		if got = append(got, c.Name+" "+c.Image); len(c.Env) == 0 {
			continue
		}
		work, err := task.Decode(c.Env[0].Value)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, string(work.Rehearsal.Step))
		if reaches := work.Cluster != nil || len(work.Stores) > 0 || len(c.Env) > 1 || len(c.VolumeMounts) > 3; reaches != (c.Name == "restore") {
			t.Errorf("container %s has %+v and %+v", c.Name, c.Env, c.VolumeMounts)
		}
	}
	want := []string{
		"install operator", "pull mysql:9.7.4", "restore mysql:8.4.2", "restore", "baseline mysql:8.4.2", "baseline", "task mysql:9.7.4", "upgrade",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("containers and steps (-want +got):\n%s", diff)
	}
}
