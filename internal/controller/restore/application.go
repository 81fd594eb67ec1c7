// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// recordApplication keeps the names of restored data where the backup of a namespace finds them. cluster may be nil.
func (r *Reconciler) recordApplication(ctx context.Context, cluster *mysqlv1.MySQLCluster) error {
	if cluster == nil {
		return nil
	}
	record, before := resources.ApplicationRecord(cluster), cluster.DeepCopy()
	if record == "" || record == cluster.Annotations[naming.AnnotationApplication] {
		return nil
	}
	metav1.SetMetaDataAnnotation(&cluster.ObjectMeta, naming.AnnotationApplication, record)
	return kube.PatchExact(ctx, r.Tasks.Client, before, cluster, naming.OwnerRestore)
}
