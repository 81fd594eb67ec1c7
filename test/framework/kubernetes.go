// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1alpha1 "github.com/keelson-dev/mysql-operator/api/v1alpha1"
)

// Kubernetes is the cluster under test, with the operator installed.
type Kubernetes struct {
	client.Client
	// Core is used for pod logs and exec, which Client does not support.
	Core kubernetes.Interface
	// Version is the MySQL version under test.
	Version string
	// StorageClass enforces sizes and allows expansion. Empty means the default StorageClass.
	StorageClass string

	config *rest.Config
	// load, heavy and requests return the binaries of these programs in test, which are built once.
	load, heavy, requests func() ([]byte, error)
}

// Connect reads E2E_KUBECONFIG, E2E_MYSQL_VERSION and E2E_STORAGE_CLASS.
func Connect() (*Kubernetes, error) {
	path, version := os.Getenv("E2E_KUBECONFIG"), os.Getenv("E2E_MYSQL_VERSION")
	if path == "" || version == "" {
		return nil, errors.New("set E2E_KUBECONFIG (a kubeconfig) and E2E_MYSQL_VERSION (for example 9.7.4), or run make e2e-core or make bench-bootstrap, which set them")
	}
	config, err := clientcmd.BuildConfigFromFlags("", path)
	if err != nil {
		return nil, fmt.Errorf("read kubeconfig: %w", err)
	}
	config.QPS, config.Burst = 50, 100
	config.WarningHandler = rest.NoWarnings{} // admission warnings would clutter the test output
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), mysqlv1.AddToScheme(scheme), mysqlv1alpha1.AddToScheme(scheme)); err != nil {
		return nil, fmt.Errorf("build scheme: %w", err)
	}
	k := &Kubernetes{Version: version, StorageClass: os.Getenv("E2E_STORAGE_CLASS"), config: config}
	k.load, k.heavy, k.requests = buildOnce("load"), buildOnce("heavy"), buildOnce("requests")
	if k.Client, err = client.New(config, client.Options{Scheme: scheme}); err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	if k.Core, err = kubernetes.NewForConfig(config); err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	return k, nil
}

// Image is the MySQL image under test.
func (k *Kubernetes) Image() string { return "docker.io/library/mysql:" + k.Version }

// DeleteNamespace deletes the MySQLClusters first, which exercises their finalizers, then the pods, then the namespace.
// While pods remain, Kubernetes rechecks a terminating namespace only after half of their grace period.
func (k *Kubernetes) DeleteNamespace(ctx context.Context, ns *corev1.Namespace) error {
	in := client.InNamespace(ns.Name)
	if err := k.DeleteAllOf(ctx, &mysqlv1.MySQLCluster{}, in); err != nil {
		return fmt.Errorf("empty namespace: %w", err)
	}
	// The deletions are repeated, because a controller can still create a Job or a pod from a stale cache.
	if err := Poll(ctx, 2*time.Minute, func() error { return k.deletePods(ctx, in) }); err != nil {
		return err
	}
	if err := k.Delete(ctx, ns); err != nil {
		return client.IgnoreNotFound(err)
	}
	return Poll(ctx, 2*time.Minute, func() error {
		err := k.Get(ctx, client.ObjectKeyFromObject(ns), &corev1.Namespace{})
		if apierrors.IsNotFound(err) {
			return nil
		}
		return errors.New("the namespace is still there")
	})
}

// deletePods deletes Jobs and pods at once, and returns an error for each pod that is left. It deletes none while
// the operator has yet to delete a cluster's StatefulSet: recreating pods in a loop would stall a small machine.
func (k *Kubernetes) deletePods(ctx context.Context, in client.InNamespace) error {
	sets, left := &appsv1.StatefulSetList{}, &corev1.PodList{}
	if err := k.List(ctx, sets, in); err != nil {
		return err
	}
	for _, set := range sets.Items {
		if owner := metav1.GetControllerOf(&set); owner != nil && owner.Kind == "MySQLCluster" {
			return fmt.Errorf("StatefulSet %s is left", set.Name)
		}
	}
	err := errors.Join(
		k.DeleteAllOf(ctx, &batchv1.Job{}, in, client.PropagationPolicy(metav1.DeletePropagationBackground)),
		k.DeleteAllOf(ctx, &corev1.Pod{}, in, client.GracePeriodSeconds(0)),
		k.List(ctx, left, in),
	)
	for _, pod := range left.Items {
		err = errors.Join(err, fmt.Errorf("pod %s is left: %s, created at %s", pod.Name, pod.Status.Phase, pod.CreationTimestamp))
	}
	return err
}

// Poll calls ask until it returns nil or atMost has elapsed, and returns the last error.
func Poll(ctx context.Context, atMost time.Duration, ask func() error) error {
	ctx, cancel := context.WithTimeout(ctx, atMost)
	defer cancel()
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for {
		err := ask()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("after %s: %w", atMost, err)
		case <-tick.C:
		}
	}
}
