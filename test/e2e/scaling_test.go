// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

const scalingTimeout = 8 * time.Minute

// underLightLoad runs a subtest under the ledger's load, and ends the test if it fails.
func underLightLoad(t *testing.T, name string, a app, during func(*testing.T)) {
	t.Helper()
	if !t.Run(name, func(t *testing.T) {
		a.report(t, func(*framework.Load) { during(t) }, "-writers", "2", "-pause", "100ms")
	}) {
		t.FailNow()
	}
}

func dataPVCs(ctx context.Context, c *mysqlv1.MySQLCluster) ([]corev1.PersistentVolumeClaim, error) {
	list := &corev1.PersistentVolumeClaimList{}
	err := env.List(ctx, list, client.InNamespace(c.Namespace), client.MatchingLabels{naming.LabelCluster: c.Name})
	return slices.DeleteFunc(list.Items, func(claim corev1.PersistentVolumeClaim) bool {
		return !strings.HasPrefix(claim.Name, naming.PVC(c.Name))
	}), err
}

// hasInstances waits until the cluster is healthy and up to date with exactly n instances and PVCs.
func hasInstances(t *testing.T, c *mysqlv1.MySQLCluster, n int) (now *mysqlv1.MySQLCluster) {
	t.Helper()
	eventually(t, scalingTimeout, func() (err error) {
		if now, err = env.Read(t.Context(), c); err != nil {
			return err
		}
		claims, err := dataPVCs(t.Context(), c)
		status := now.Status
		if err != nil || int(*now.Spec.Replicas) != n || int(status.Replicas) != n || len(claims) != n+len(status.ReadReplicas) ||
			status.ObservedGeneration != now.Generation || status.ScalingStep() != "" {
			return fmt.Errorf("%d pods and %d PVCs of %d, want %d: %+v: %w", status.Replicas, len(claims), *now.Spec.Replicas, n, status.Scaling, err)
		}
		// Redeploying the operator during the test leaves a restart pending.
		if framework.Is(now, mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRestartPending) != nil {
			if err := framework.Is(now, mysqlv1.ConditionUpToDate, metav1.ConditionTrue, ""); err != nil {
				return err
			}
		}
		return framework.Healthy(now)
	})
	return now
}

// scaleThroughSubresource does what kubectl scale does.
func scaleThroughSubresource(t *testing.T, c *mysqlv1.MySQLCluster, n int) *mysqlv1.MySQLCluster {
	t.Helper()
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, n))
	must(t, env.SubResource("scale").Patch(t.Context(), c.DeepCopy(), patch))
	return hasInstances(t, c, n)
}

// autoscaleTo lets a HorizontalPodAutoscaler of one to three instances aim at a CPU usage, until there are n.
func autoscaleTo(t *testing.T, c *mysqlv1.MySQLCluster, cpu string, n int) {
	t.Helper()
	hpa := &autoscalingv2.HorizontalPodAutoscaler{
		Namespace: c.Namespace, Name: c.Name,
		Spec: autoscalingv2.HorizontalPodAutoscalerSpec{
			ScaleTargetRef: autoscalingv2.CrossVersionObjectReference{APIVersion: mysqlv1.GroupVersion.String(), Kind: "MySQLCluster", Name: c.Name},
			MinReplicas:    new(int32(1)), MaxReplicas: 3,
			Metrics: []autoscalingv2.MetricSpec{{Type: autoscalingv2.ResourceMetricSourceType, Resource: &autoscalingv2.ResourceMetricSource{
				Name:   corev1.ResourceCPU,
				Target: autoscalingv2.MetricTarget{Type: autoscalingv2.AverageValueMetricType, AverageValue: resourceQuantity(t, cpu)},
			}}},
			Behavior: &autoscalingv2.HorizontalPodAutoscalerBehavior{
				ScaleDown: &autoscalingv2.HPAScalingRules{StabilizationWindowSeconds: new(int32(0))},
			},
		},
	}
	must(t, env.Create(t.Context(), hpa))
	hasInstances(t, c, n)
	must(t, env.Delete(t.Context(), hpa))
}

// hibernateAndWake verifies that the cluster returns with the same primary and in-sync set.
func hibernateAndWake(t *testing.T, c *mysqlv1.MySQLCluster, meanwhile func()) {
	t.Helper()
	before, began := read(t, c), time.Now()
	mergePatch(t, c.DeepCopy(), `{"spec":{"hibernate":true}}`)
	now := becomes(t, c, scalingTimeout, state{mysqlv1.ConditionHibernated, metav1.ConditionTrue, ""})
	t.Logf("hibernated after %s", time.Since(began).Round(time.Second))
	must(t, framework.Is(now, mysqlv1.ConditionDegraded, metav1.ConditionFalse, ""))
	hasNoPods := func() {
		t.Helper()
		if running, err := pods(t.Context(), c); err != nil || len(running) > 0 {
			t.Errorf("the hibernated cluster has %d pods: %v", len(running), err)
		}
	}
	hasNoPods()
	meanwhile()
	hasNoPods()
	must(t, framework.Is(read(t, c), mysqlv1.ConditionHibernated, metav1.ConditionTrue, ""))
	began = time.Now()
	mergePatch(t, c.DeepCopy(), `{"spec":{"hibernate":false}}`)
	now = hasInstances(t, c, int(*before.Spec.Replicas))
	t.Logf("awake after %s", time.Since(began).Round(time.Second))
	if was, is := before.Status.HA, now.Status.HA; is.Epoch != was.Epoch || !slices.Equal(is.InSync, was.InSync) {
		t.Errorf("status.ha changed from %+v to %+v: %+v", was, is, now.Status.Decisions)
	}
}

// changeStorage verifies that every volume is replaced, with the given number of primary changes.
func changeStorage(t *testing.T, c *mysqlv1.MySQLCluster, size string, switchovers int64) {
	t.Helper()
	if env.StorageClass == "" {
		t.Fatal("name a StorageClass that enforces sizes and is not the default in E2E_STORAGE_CLASS")
	}
	before := read(t, c)
	mergePatch(t, c.DeepCopy(), fmt.Sprintf(`{"spec":{"storage":{"size":%q,"storageClassName":%q}}}`, size, env.StorageClass))
	now := hasInstances(t, c, int(*before.Spec.Replicas))
	claims, err := dataPVCs(t.Context(), c)
	must(t, err)
	for _, claim := range claims {
		if has := claim.Status.Capacity.Storage(); *claim.Spec.StorageClassName != env.StorageClass || has.String() != size {
			t.Errorf("PVC %s has %s of %s", claim.Name, has, *claim.Spec.StorageClassName)
		}
	}
	if got := now.Status.HA.Epoch - before.Status.HA.Epoch; got != switchovers {
		t.Errorf("the epoch rose by %d, want %d switchovers: %+v", got, switchovers, now.Status.Decisions)
	}
}

func TestScalingKeepsAcknowledgedWrites(t *testing.T) {
	c := create(t, namespace(t), "three_instances")
	ready(t, c, scalingTimeout)
	must(t, env.LetCreateUsers(t.Context(), c))
	a := application(t, c)
	underLightLoad(t, "from 3 to 5 to 2, removing the primary", a, func(t *testing.T) {
		must(t, env.Promote(t.Context(), scaleThroughSubresource(t, c, 5), naming.Instance(c.Name, 4)))
		before := hasInstances(t, c, 5).Status.HA
		if after := scaleThroughSubresource(t, c, 2).Status.HA; after.Epoch != before.Epoch+1 {
			t.Errorf("the epoch rose from %d to %d, want one switchover", before.Epoch, after.Epoch)
		}
	})
	underLightLoad(t, "a HorizontalPodAutoscaler scales to 1 and to 3", a, func(t *testing.T) {
		autoscaleTo(t, c, "100", 1)
		autoscaleTo(t, c, "1m", 3)
	})
	underLightLoad(t, "hibernate and wake", a, func(t *testing.T) { hibernateAndWake(t, c, func() {}) })
	underLightLoad(t, "another StorageClass", a, func(t *testing.T) { changeStorage(t, c, "1Gi", 1) })
	equalSets(t, read(t, c))
	// Promote repeats its request while the new instance is lagging.
	expectNoWarnings(t, c, "RequestRefused")
}

func TestScalingOfProtectedSingleInstanceWithBackups(t *testing.T) {
	c := manifest(t, namespace(t), "one_instance")
	c.Spec.Storage.Size, c.Spec.Storage.StorageClassName = *resourceQuantity(t, "2Gi"), &env.StorageClass
	c.Spec.Backup, c.Spec.DeletionProtection = &mysqlv1.BackupSpec{}, true
	unprotect := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"deletionProtection":false}}`))
	t.Cleanup(func() { must(t, client.IgnoreNotFound(env.Patch(context.WithoutCancel(t.Context()), c, unprotect))) })
	backedUp(t, c)
	must(t, env.LetCreateUsers(t.Context(), c))
	a := application(t, c)
	underLightLoad(t, "a smaller volume", a, func(t *testing.T) { changeStorage(t, c, "1Gi", 2) })
	expectNoWarnings(t, c)
	underLightLoad(t, "hibernate with a complete archive", a, func(t *testing.T) {
		becomes(t, c, scalingTimeout, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, mysqlv1.ReasonArchiving})
		hibernateAndWake(t, c, func() {
			must(t, framework.Is(read(t, c), mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, mysqlv1.ReasonHibernated))
		})
		becomes(t, c, scalingTimeout, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, mysqlv1.ReasonArchiving})
	})
	t.Run("deletion is held back with a message", func(t *testing.T) { deletionIsHeldBack(t, c) })
}

func deletionIsHeldBack(t *testing.T, c *mysqlv1.MySQLCluster) {
	if err := env.Delete(t.Context(), c.DeepCopy()); !apierrors.IsForbidden(err) {
		t.Fatalf("deleting the cluster returned %v, want a refusal", err)
	}
	ns := &corev1.Namespace{Name: c.Namespace}
	must(t, env.Delete(t.Context(), ns))
	eventually(t, scalingTimeout, func() error {
		if err := env.Get(t.Context(), client.ObjectKeyFromObject(ns), ns); err != nil {
			return err
		}
		if text := fmt.Sprint(ns.Status.Conditions); !strings.Contains(text, "spec.deletionProtection is true") {
			return fmt.Errorf("the namespace does not say what it waits for: %s", text)
		}
		return nil
	})
	becomes(t, c, scalingTimeout, state{mysqlv1.ConditionReady, metav1.ConditionFalse, mysqlv1.ReasonDeletionProtected})
	if claims, err := dataPVCs(t.Context(), c); err != nil || len(claims) != 1 {
		t.Errorf("%d PVCs are left, want 1: %v", len(claims), err)
	}
}
