// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"context"
	"errors"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/controller/backup"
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

// The garbage collector deletes a MySQLBackup that a user made a dependent of a cluster while its own CRD is intact.
func TestDeletionKeepsTheDataIfAnotherCRDIsDeleted(t *testing.T) {
	t.Parallel()
	e := completedWithPolicyDelete(t, "a")
	r, unreadable := e.backups.(*backup.Reconciler), errors.New("the role is gone")
	readable, deleted := r.Uncached, e.backup("a")
	e.must(e.api.Delete(t.Context(), deleted))

	r.Uncached = terminatingCRD{Reader: readable, err: unreadable}
	if _, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(deleted)}); !errors.Is(err, unreadable) {
		t.Errorf("the reconcile returned %v, want the read error", err)
	}
	e.wantNoJob()

	r.Uncached = terminatingCRD{Reader: readable}
	e.reconcile(r, "a")
	e.wantNoJob()
	e.wantNoBackups()
	e.wantEvent("CRD mysqlclusters.mysql.keelson.dev is being deleted")
}
