// SPDX-License-Identifier: Apache-2.0

package integrations

import (
	"bytes"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

// manifests is the rendered config/integrations. `make manifests` generates it.
//
//go:embed objects.yaml
var manifests []byte

// Writer applies this release's objects. It runs only on the leader.
type Writer struct {
	// Client is uncached, because the objects are only written.
	Client client.Client
	// Namespace is the operator's namespace.
	Namespace string
	Clock     clock.Clock
}

var _ manager.Runnable = (*Writer)(nil)

// Start applies the objects now and then periodically, because the Prometheus operator may be installed later. Failures
// are retried with backoff and do not stop the operator.
func (w *Writer) Start(ctx context.Context) error {
	var retry time.Duration
	for {
		pause := kube.FeatureInterval
		if err := w.Write(ctx); err != nil && ctx.Err() == nil {
			logr.FromContextOrDiscard(ctx).Error(err, "Failed to apply the operator's NetworkPolicies and monitoring objects")
			retry = backoff.Policy{First: kube.IntegrationsInterval, Max: kube.FeatureInterval}.Next(retry)
			pause = retry
		} else {
			retry = 0
		}
		select {
		case <-ctx.Done():
			return nil
		case <-w.Clock.After(kube.Jitter(pause)):
		}
	}
}

// +kubebuilder:rbac:groups="",resources=configmaps,verbs=create;patch
// +kubebuilder:rbac:groups="",resources=secrets,verbs=create;patch
// +kubebuilder:rbac:groups=monitoring.coreos.com,resources=prometheusrules;servicemonitors,verbs=create;patch
// +kubebuilder:rbac:groups=networking.k8s.io,resources=networkpolicies,verbs=create;patch

// Write applies every object whose API is installed.
func (w *Writer) Write(ctx context.Context) error {
	owner, err := w.owner(ctx)
	if err != nil {
		return err
	}
	objects, err := parse(manifests)
	if err != nil {
		return err
	}
	var failed error
	for _, object := range objects {
		object.SetNamespace(w.Namespace)
		object.SetOwnerReferences([]metav1.OwnerReference{owner})
		err := w.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(object), client.FieldOwner(naming.OwnerIntegrations), client.ForceOwnership)
		if err != nil && !meta.IsNoMatchError(err) {
			failed = errors.Join(failed, fmt.Errorf("apply %s %s: %w", object.GetKind(), object.GetName(), err))
		}
	}
	return failed
}

// +kubebuilder:rbac:groups="",resources=serviceaccounts,verbs=get

// owner returns a reference to the operator's ServiceAccount, which OLM keeps across upgrades and deletes on uninstall.
// With a per-release owner the objects would be deleted at every upgrade, because OpenShift requires delete permission
// to change an object's owner.
func (w *Writer) owner(ctx context.Context) (metav1.OwnerReference, error) {
	account := &metav1.PartialObjectMetadata{APIVersion: "v1", Kind: "ServiceAccount"}
	if err := w.Client.Get(ctx, client.ObjectKey{Namespace: w.Namespace, Name: naming.OperatorAccount}, account); err != nil {
		return metav1.OwnerReference{}, fmt.Errorf("get own ServiceAccount: %w", err)
	}
	return metav1.OwnerReference{APIVersion: account.APIVersion, Kind: account.Kind, Name: account.Name, UID: account.UID}, nil
}

func parse(text []byte) ([]*unstructured.Unstructured, error) {
	var out []*unstructured.Unstructured
	decoder := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(text), 4096)
	for {
		object := &unstructured.Unstructured{}
		switch err := decoder.Decode(&object.Object); {
		case errors.Is(err, io.EOF):
			return out, nil
		case err != nil:
			return nil, fmt.Errorf("read embedded manifests: %w", err)
		}
		out = append(out, object)
	}
}
