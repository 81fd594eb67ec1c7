// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestObjectWithoutOwnerIsNotPrunedForAnInheritedLabel(t *testing.T) {
	const options = "argocd.argoproj.io/sync-options"
	cluster, pvc, pod := &mysqlv1.MySQLCluster{}, &metav1.ObjectMeta{}, &metav1.ObjectMeta{OwnerReferences: make([]metav1.OwnerReference, 1)}
	cluster.Spec.InheritedMetadata.Labels = map[string]string{naming.LabelAppInstance: "shop"}
	Inherited(cluster).SetOn(pvc)
	Inherited(cluster).SetOn(pod)
	if pvc.Labels[naming.LabelAppInstance] != "shop" || pvc.Annotations[options] != "Prune=false,Delete=false" || pod.Annotations[options] != "" {
		t.Errorf("the PVC has %v and %v, and the pod %v", pvc.Labels, pvc.Annotations, pod.Annotations)
	}
	if Inherited(cluster).SetOn(pvc) {
		t.Error("the PVC changes again")
	}
	if Inherited(nil).SetOn(pvc); len(pvc.Annotations) > 0 {
		t.Errorf("without the label, the PVC keeps %v", pvc.Annotations)
	}
}
