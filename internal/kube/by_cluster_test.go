// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

var errPendingWrite = errors.New("waited for a write of another cluster")

// laggingPods is a cache that lists outdated pods, and whose consistent lists wait for another cluster.
type laggingPods struct {
	client.Client

	listed  []string
	current map[string]map[string]string // labels by pod name
}

func (l laggingPods) List(_ context.Context, list client.ObjectList, options ...client.ListOption) error {
	if !(&client.ListOptions{}).ApplyOptions(options).DisableReadYourWritesConsistency {
		return errPendingWrite
	}
	pods := list.(*corev1.PodList)
	for _, name := range l.listed {
		pods.Items = append(pods.Items, corev1.Pod{Name: name})
	}
	return nil
}

func (l laggingPods) Get(_ context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
	if (&client.GetOptions{}).ApplyOptions(options).DisableReadYourWritesConsistency {
		object.SetName(key.Name)
		return nil
	}
	labels, ok := l.current[key.Name]
	if !ok {
		return apierrors.NewNotFound(corev1.Resource("pods"), key.Name)
	}
	object.SetName(key.Name)
	object.SetLabels(labels)
	return nil
}

func TestListByClusterSeesOnlyItsOwnWrites(t *testing.T) {
	primary := map[string]string{naming.LabelCluster: "db", naming.LabelRole: naming.RolePrimary}
	c := byCluster{laggingPods{
		listed:  []string{"deleted", "demoted", "promoted"},
		current: map[string]map[string]string{"demoted": {naming.LabelCluster: "db"}, "promoted": primary},
	}}
	var pods corev1.PodList
	if err := c.List(t.Context(), &pods, client.InNamespace("shop"), client.MatchingLabels(primary)); err != nil {
		t.Fatal(err)
	}
	if len(pods.Items) != 1 || pods.Items[0].Name != "promoted" {
		t.Errorf("the pods are %v, want only the promoted one", pods.Items)
	}
	if err := c.List(t.Context(), &pods, client.InNamespace("shop")); !errors.Is(err, errPendingWrite) {
		t.Errorf("a list of all clusters returned %v, want it to wait for all writes", err)
	}
}
