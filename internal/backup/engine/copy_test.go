// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestOnlyARestoreUnderAnotherNameIsACopy(t *testing.T) {
	from := func(namespace, name string) *repository.Repository {
		return repository.New(nil, namespace, name, repository.Keys{})
	}
	for name, test := range map[string]struct {
		repo          *repository.Repository
		standby, want bool
	}{
		"in place":             {repo: from("shop", "db")},
		"another name":         {repo: from("shop", "prod"), want: true},
		"another namespace":    {repo: from("prod", "db"), want: true},
		"standby from backups": {repo: from("prod", "db"), standby: true},
		"standby from a clone": {},
	} {
		w := restoration{
			repo: test.repo,
			Task: task.Task{Cluster: &task.Cluster{Namespace: "shop", Name: "db"}, Restore: &task.Restore{Standby: test.standby}},
		}
		if got := w.isCopy(); got != test.want {
			t.Errorf("%s: isCopy() = %t", name, got)
		}
	}
}
