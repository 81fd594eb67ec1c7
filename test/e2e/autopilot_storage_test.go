// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// The only instance has a slow disk. A class that does not exist is reported; once it exists, the data moves to it.
func TestAutopilotStorage(t *testing.T) {
	t.Parallel()
	p := newPiloted(t, 1, ownVolumes)
	pvc, class, primary := &corev1.PersistentVolumeClaim{}, &storagev1.StorageClass{}, p.c.Status.HA.Primary
	key := client.ObjectKey{Namespace: p.c.Namespace, Name: naming.PVC(primary)}
	must(t, env.Get(t.Context(), key, pvc))
	must(t, env.Get(t.Context(), client.ObjectKey{Name: *pvc.Spec.StorageClassName}, class))
	class.ObjectMeta = metav1.ObjectMeta{Name: p.c.Namespace}
	p.configure(`{"mode":"Auto","placement":{"fasterStorageClass":"` + class.Name + `"}}`)
	p.whileWriting(func() {
		fast := delayWrites(t, p.c, primary)
		p.await("the missing class", func(s mysqlv1.AutopilotStatus) bool {
			return strings.Contains(fmt.Sprint(s.Recommendations), "not found")
		})
		must(t, env.Create(t.Context(), class))
		t.Cleanup(func() { must(t, env.Delete(context.WithoutCancel(t.Context()), class)) })
		p.awaitResults("AllDisksSlow " + class.Name + " Inconclusive")
		fast()
		eventually(t, 2*autopilotTimeout, func() error {
			err := env.Get(t.Context(), key, pvc)
			if now := read(t, p.c); err == nil && (*pvc.Spec.StorageClassName != class.Name || len(now.Status.Instances) != 1) {
				return fmt.Errorf("the volume has not been replaced: %+v", now.Status.Conditions)
			}
			return err
		})
		ready(t, p.c, autopilotTimeout)
	})
}
