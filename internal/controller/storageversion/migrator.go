// SPDX-License-Identifier: Apache-2.0

package storageversion

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	// retryInterval is the delay before a failed migration is retried. A conversion webhook that has just started gets its
	// certificate within seconds.
	retryInterval = 10 * time.Second
	// page is how many objects are listed at once.
	page = 500
)

// Migrator runs on the leader. Client must be uncached; its scheme defines the versions that this operator can read.
type Migrator struct {
	Client client.Client
}

// +kubebuilder:rbac:groups=apiextensions.k8s.io,resources=customresourcedefinitions,resourceNames=mysqlclusters.mysql.keelson.dev,verbs=get
// +kubebuilder:rbac:groups=apiextensions.k8s.io,resources=customresourcedefinitions/status,resourceNames=mysqlclusters.mysql.keelson.dev,verbs=update

// Check returns an error if a newer operator has stored objects in an unknown version. It must run before any
// controller, because an unreadable object would look like a cluster with no settings, or like a deleted one.
func (m *Migrator) Check(ctx context.Context) error {
	crd, err := m.crd(ctx)
	if err != nil {
		return err
	}
	unknown := slices.DeleteFunc(slices.Clone(crd.Status.StoredVersions), func(version string) bool {
		return m.Client.Scheme().Recognizes(kindIn(crd, version))
	})
	if len(unknown) > 0 {
		return fmt.Errorf("objects of %s are stored in version %s, which was written by a newer operator and is unknown to this one: reinstall the newer operator, or follow the downgrade steps in docs/reference/api-versions.md",
			crd.Name, strings.Join(unknown, ", "))
	}
	return nil
}

// Start runs the migration until it succeeds. Meanwhile the API server converts objects when it reads them.
func (m *Migrator) Start(ctx context.Context) error {
	// The only possible error is that ctx was canceled.
	_ = wait.PollUntilContextCancel(ctx, retryInterval, true, func(ctx context.Context) (bool, error) {
		if err := m.migrate(ctx); err != nil {
			log.FromContext(ctx).Error(err, "Storage version migration failed; retrying")
			return false, nil
		}
		return true, nil
	})
	return nil
}

func (m *Migrator) migrate(ctx context.Context) error {
	crd, err := m.crd(ctx)
	if err != nil {
		return err
	}
	at := slices.IndexFunc(crd.Spec.Versions, func(v apiextensionsv1.CustomResourceDefinitionVersion) bool { return v.Storage })
	if at < 0 || slices.Equal(crd.Status.StoredVersions, []string{crd.Spec.Versions[at].Name}) {
		return nil
	}
	storage := crd.Spec.Versions[at].Name
	log.FromContext(ctx).Info("Migrating objects to the storage version", "definition", crd.Name,
		"storedVersions", crd.Status.StoredVersions, "storageVersion", storage)
	if err := m.rewriteAll(ctx, kindIn(crd, storage)); err != nil {
		return err
	}
	// The update fails if the CRD has changed since it was read, because a new storage version needs another migration.
	updated := crd.DeepCopy()
	updated.Status.StoredVersions = []string{storage}
	if err := kube.StoreStatus(ctx, m.Client, kube.DefaultOwner, crd, updated); err != nil {
		return fmt.Errorf("record that all objects of %s are stored in version %s: %w", crd.Name, storage, err)
	}
	return nil
}

// rewriteAll sends an empty patch for every object. The API server compares the encoded bytes, so it writes only the
// objects that are stored in another version.
func (m *Migrator) rewriteAll(ctx context.Context, kind schema.GroupVersionKind) error {
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	for next := true; next; next = list.Continue != "" {
		if err := m.Client.List(ctx, list, client.Limit(page), client.Continue(list.Continue)); err != nil {
			return fmt.Errorf("list objects of kind %s: %w", kind.Kind, err)
		}
		for i := range list.Items {
			object := &list.Items[i]
			object.SetGroupVersionKind(kind)
			err := m.Client.Patch(ctx, object, client.RawPatch(types.MergePatchType, []byte("{}")))
			if client.IgnoreNotFound(err) != nil {
				return fmt.Errorf("write %s %s/%s: %w", kind.Kind, object.Namespace, object.Name, err)
			}
		}
	}
	return nil
}

func (m *Migrator) crd(ctx context.Context) (*apiextensionsv1.CustomResourceDefinition, error) {
	crd := &apiextensionsv1.CustomResourceDefinition{}
	if err := m.Client.Get(ctx, types.NamespacedName{Name: naming.ClusterCRD}, crd); err != nil {
		return nil, fmt.Errorf("read CRD %s: %w", naming.ClusterCRD, err)
	}
	return crd, nil
}

func kindIn(crd *apiextensionsv1.CustomResourceDefinition, version string) schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: crd.Spec.Group, Version: version, Kind: crd.Spec.Names.Kind}
}
