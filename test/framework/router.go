// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Router returns a spec.router with a small CPU request.
func Router() *mysqlv1.RouterSpec {
	return &mysqlv1.RouterSpec{
		Resources: corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("10m")}},
	}
}

// HasRouters returns an error unless the router's Deployment has exactly n pods, all of them available.
func (k *Kubernetes) HasRouters(ctx context.Context, c *mysqlv1.MySQLCluster, n int32) error {
	d := &appsv1.Deployment{}
	if err := k.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: naming.Router(c.Name)}, d); err != nil {
		return err
	}
	if d.Status.ObservedGeneration != d.Generation || d.Status.Replicas != n || d.Status.AvailableReplicas != n {
		return fmt.Errorf("%d of %d router pods are available, want %d", d.Status.AvailableReplicas, d.Status.Replicas, n)
	}
	return nil
}
