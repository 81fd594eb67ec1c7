// SPDX-License-Identifier: Apache-2.0

package volumesnapshot

import (
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// +kubebuilder:rbac:groups=snapshot.storage.k8s.io,resources=volumesnapshots,verbs=create;delete;get;list;patch

const (
	apiVersion = "snapshot.storage.k8s.io/v1"
	kind       = "VolumeSnapshot"
	maxError   = 1024
)

// Client works on the VolumeSnapshots of one namespace.
type Client struct {
	// Reader must be uncached.
	Reader    client.Reader
	Writer    client.Client
	Namespace string
}

// Snapshot is an observed VolumeSnapshot.
type Snapshot struct {
	task.SnapshotState

	// Owned is true until Release. Until then, the snapshot is deleted with its MySQLBackup.
	Owned bool

	object *unstructured.Unstructured
}

// Exists reports whether the snapshot exists and is not being deleted.
func (s Snapshot) Exists() bool { return s.UID != "" }

// usable includes a snapshot that is still being taken. Its manifest may appear before the next listing.
func (s Snapshot) usable() bool { return s.Exists() && (s.Ready || s.Owned) }

func object(kind string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{"apiVersion": apiVersion, "kind": kind}}
}

func (c Client) named(name string) *unstructured.Unstructured {
	o := object(kind)
	o.SetNamespace(c.Namespace)
	o.SetName(name)
	return o
}

// absent reports whether an error means that the object, or the whole API, does not exist.
func absent(err error) bool { return apierrors.IsNotFound(err) || meta.IsNoMatchError(err) }

func observe(o *unstructured.Unstructured) Snapshot {
	s := Snapshot{Name: o.GetName(), object: o}
	if o.GetDeletionTimestamp() != nil {
		return s
	}
	status := func(fields ...string) string {
		text, _, _ := unstructured.NestedString(o.Object, append([]string{"status"}, fields...)...)
		return text
	}
	s.UID, s.Owned = string(o.GetUID()), slices.ContainsFunc(o.GetOwnerReferences(), isBackup)
	s.Ready, _, _ = unstructured.NestedBool(o.Object, "status", "readyToUse")
	s.Taken, s.Error = s.Ready || status("creationTime") != "", kube.Truncate(status("error", "message"), maxError)
	if size, err := resource.ParseQuantity(status("restoreSize")); err == nil {
		s.Size = size.Value()
	}
	return s
}

func isBackup(owner metav1.OwnerReference) bool { return owner.Kind == "MySQLBackup" }

// Get returns a snapshot, which may not exist.
func (c Client) Get(ctx context.Context, name string) (Snapshot, error) {
	o := c.named(name)
	switch err := c.Reader.Get(ctx, client.ObjectKeyFromObject(o), o); {
	case absent(err):
		return observe(c.named(name)), nil
	case err != nil:
		return Snapshot{}, fmt.Errorf("get VolumeSnapshot %s: %w", name, err)
	}
	return observe(o), nil
}

func (c Client) list(ctx context.Context, selector client.ListOption) ([]Snapshot, error) {
	list := &unstructured.UnstructuredList{Object: object(kind + "List").Object}
	// Every backup lists them, so an operator without the permission would otherwise take no backup at all.
	err := c.Reader.List(ctx, list, client.InNamespace(c.Namespace), selector)
	if err != nil && !absent(err) && !apierrors.IsForbidden(err) {
		return nil, fmt.Errorf("list VolumeSnapshots: %w", err)
	}
	snapshots := make([]Snapshot, len(list.Items))
	for i := range list.Items {
		snapshots[i] = observe(&list.Items[i])
	}
	return snapshots, nil
}

// Usable returns the sorted names of the backups' snapshots that exist and have not failed.
func (c Client) Usable(ctx context.Context) (names []string, err error) {
	snapshots, err := c.list(ctx, client.HasLabels{naming.LabelBackupID})
	for _, s := range snapshots {
		if s.usable() {
			names = append(names, s.Name)
		}
	}
	slices.Sort(names)
	return names, err
}

// Request describes a new snapshot.
type Request struct {
	// Meta has the name, the owner, and further labels and annotations.
	Meta          metav1.ObjectMeta
	BackupID, PVC string
	// Class is empty for the default class of the PVC's driver.
	Class string
}

// Create creates a snapshot.
func (c Client) Create(ctx context.Context, r Request) (Snapshot, error) {
	o := c.named(r.Meta.Name)
	o.SetLabels(labels.Merge(r.Meta.Labels, labels.Set{naming.LabelBackupID: r.BackupID}))
	o.SetAnnotations(r.Meta.Annotations)
	o.SetOwnerReferences(r.Meta.OwnerReferences)
	spec := map[string]any{"source": map[string]any{"persistentVolumeClaimName": r.PVC}}
	if r.Class != "" {
		spec["volumeSnapshotClassName"] = r.Class
	}
	o.Object["spec"] = spec
	if err := c.Writer.Create(ctx, o, client.FieldOwner(naming.OwnerBackup)); err != nil {
		return Snapshot{}, fmt.Errorf("create VolumeSnapshot %s: %w", r.Meta.Name, err)
	}
	return observe(o), nil
}

// Release removes the owner of a snapshot, so that it outlives its MySQLBackup as stored data does.
func (c Client) Release(ctx context.Context, name string) error {
	patch := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"ownerReferences":null}}`))
	if err := c.Writer.Patch(ctx, c.named(name), patch, client.FieldOwner(naming.OwnerBackup)); err != nil {
		return fmt.Errorf("remove the owner of VolumeSnapshot %s: %w", name, err)
	}
	return nil
}

// Remove deletes the snapshots of a backup's attempts, except those to keep. keep may be nil.
func (c Client) Remove(ctx context.Context, backupID string, keep func(Snapshot) bool) error {
	snapshots, err := c.list(ctx, client.MatchingLabels{naming.LabelBackupID: backupID})
	for _, s := range snapshots {
		if !s.Exists() || keep != nil && keep(s) {
			continue
		}
		_, failure := kube.DeleteExact(ctx, c.Writer, s.object)
		err = errors.Join(err, failure)
	}
	return err
}
