// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// terminatingCRD shows the MySQLCluster CRD as terminating, or fails to read it. The real CRD is shared by all tests.
type terminatingCRD struct {
	client.Reader

	err error
}

func (r terminatingCRD) Get(ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
	if key.Name != naming.ClusterCRD {
		return r.Reader.Get(ctx, key, object, options...)
	}
	object.SetDeletionTimestamp(new(metav1.Unix(1, 0)))
	return r.err
}

func (e *env) mustKeepData() {
	e.t.Helper()
	if diff := cmp.Diff([]string{"c-app", "c-internal", "data-c-0"}, e.kept()); diff != "" {
		e.t.Errorf("PVCs and Secrets without an owner (-want +got):\n%s", diff)
	}
}

func TestCRDDeletionRetainsDataUnderEveryPolicy(t *testing.T) {
	t.Parallel()
	for _, policy := range []mysqlv1.DeletionPolicy{mysqlv1.DeletionDelete, mysqlv1.DeletionBackupThenDelete} {
		t.Run(string(policy), func(t *testing.T) {
			t.Parallel()
			e := readyCluster(t, 1)
			e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.DeletionPolicy = policy })
			e.r.Uncached = terminatingCRD{Reader: e.r.Uncached}
			e.deleteCluster()
			e.mustKeepData()
			if recorded := strings.Join(drainEvents(e), "\n"); !strings.Contains(recorded, "DeletionPolicyIgnored") {
				t.Errorf("no event explains why the data is retained:\n%s", recorded)
			}
			if backups := e.finalBackups(); len(backups) > 0 {
				t.Errorf("MySQLBackup %s was created, which delays the deletion of its CRD", backups[0].Name)
			}
		})
	}
}

func TestDeletionWaitsWhileTheCRDIsUnreadable(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.DeletionPolicy = mysqlv1.DeletionDelete })
	readable, unreadable := e.r.Uncached, errors.New("the role is gone")
	e.r.Uncached = terminatingCRD{Reader: readable, err: unreadable}
	e.must(e.api.Delete(t.Context(), e.get()))
	var err error
	for range 5 {
		_, err = e.round()
	}
	if !errors.Is(err, unreadable) {
		t.Errorf("the last reconcile returned %v, want the read error", err)
	}
	e.mustKeepData()

	e.r.Uncached = readable
	e.deleteCluster()
	if left := e.kept(); len(left) > 0 {
		t.Errorf("%v is left after the CRD became readable", left)
	}
}
