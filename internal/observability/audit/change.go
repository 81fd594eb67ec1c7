// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

const (
	// maxChanged limits the size of a record.
	maxChanged = 32
	// specDepth is how many levels of a changed field's path are shown, as in spec.mysql.config.max_connections.
	specDepth = 4
	// metadataDepth shows the key of a label or an annotation.
	metadataDepth = 3
)

// Describe returns the part of a record that describes a change. The objects are unstructured; before is nil for a
// creation and after is nil for a deletion.
func Describe(kind string, before, after map[string]any) Record {
	object := &unstructured.Unstructured{Object: after}
	if after == nil {
		object.Object = before
	}
	record := Record{
		Kind: kind, Namespace: object.GetNamespace(), Name: object.GetName(), UID: string(object.GetUID()),
		Generation: object.GetGeneration(), Cluster: object.GetName(), Old: valuesOf(before), New: valuesOf(after),
	}
	if kind != KindCluster {
		record.Cluster = text(object.Object, "spec", "mysqlClusterRef", "name")
	}
	if before != nil && after != nil {
		changed := slices.Concat(
			differences("spec", before["spec"], after["spec"], specDepth),
			differences("metadata", editableMetadata(before), editableMetadata(after), metadataDepth))
		record.Changed = changed[:min(len(changed), maxChanged)]
	}
	return record
}

func valuesOf(object map[string]any) Values {
	return Values{
		Replicas: number(object, "spec", "replicas"), ReadReplicas: number(object, "spec", "readReplicas"),
		Version: text(object, "spec", "version"), Image: text(object, "spec", "image"),
	}
}

func text(object map[string]any, path ...string) string {
	value, _, _ := unstructured.NestedString(object, path...)
	return value
}

func number(object map[string]any, path ...string) *int64 {
	if value, found, _ := unstructured.NestedInt64(object, path...); found {
		return &value
	}
	return nil
}

// editableMetadata omits the fields that the API server changes with every write.
func editableMetadata(object map[string]any) map[string]any {
	out := map[string]any{}
	for _, name := range []string{"labels", "annotations", "finalizers", "ownerReferences", "deletionTimestamp"} {
		out[name], _, _ = unstructured.NestedFieldNoCopy(object, "metadata", name)
	}
	return out
}

// differences returns the sorted paths at which two values differ, down to the given depth.
func differences(path string, before, after any, depth int) []string {
	if reflect.DeepEqual(before, after) {
		return nil
	}
	was, _ := before.(map[string]any)
	is, _ := after.(map[string]any)
	keys := slices.Sorted(slices.Values(slices.Concat(slices.Collect(maps.Keys(was)), slices.Collect(maps.Keys(is)))))
	if depth == 1 || len(keys) == 0 {
		return []string{path}
	}
	var out []string
	for _, key := range slices.Compact(keys) {
		out = append(out, differences(path+"."+key, was[key], is[key], depth-1)...)
	}
	return out
}
