// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

const (
	// pickerPrefix, followed by a kind, makes a console offer the objects of that kind in a list.
	pickerPrefix = "urn:alm:descriptor:io.kubernetes:"
	// ownKinds qualifies a kind of this operator in a picker.
	ownKinds = "mysql.keelson.dev:v1:"
)

// addPickers adds a picker for the name in each reference that has a descriptor. Markers cannot do this, because
// references to different kinds share one Go type.
func addPickers(csv *unstructured.Unstructured) error {
	path := []string{"spec", "customresourcedefinitions", "owned"}
	owned, found, err := unstructured.NestedSlice(csv.Object, path...)
	if err != nil {
		return fmt.Errorf("find owned CRDs: %w", err)
	}
	if !found {
		return nil
	}
	for _, entry := range owned {
		crd, _ := entry.(map[string]any)
		if descriptors, ok := crd["specDescriptors"].([]any); ok {
			crd["specDescriptors"] = withPickers(descriptors)
		}
	}
	return unstructured.SetNestedSlice(csv.Object, owned, path...)
}

// withPickers puts each picker after its reference. In the OpenShift console, a descriptor discards the earlier
// descriptors of its children.
func withPickers(descriptors []any) []any {
	all := make([]any, 0, len(descriptors))
	for _, entry := range descriptors {
		all = append(all, entry)
		descriptor, _ := entry.(map[string]any)
		path, _ := descriptor["path"].(string)
		if field, kind := reference(path); kind != "" {
			all = append(all, map[string]any{
				"path": field, "displayName": strings.TrimPrefix(kind, ownKinds), "x-descriptors": []any{pickerPrefix + kind},
			})
		}
	}
	return all
}

// reference returns the field that holds the name, and the kind that it names. Both are empty if the path is not that
// of a reference.
func reference(path string) (field, kind string) {
	switch lower := strings.ToLower(path); {
	case strings.HasSuffix(lower, "secretref"), strings.HasSuffix(lower, "secretkeyref"):
		return path + ".name", "Secret"
	case strings.HasSuffix(lower, "pullsecrets"):
		return path + "[0].name", "Secret"
	case strings.HasSuffix(lower, "clusterref"):
		return path + ".name", ownKinds + mainKind
	case strings.HasSuffix(lower, "backupref"):
		return path + ".name", ownKinds + "MySQLBackup"
	}
	return "", ""
}

// clustersFirst moves the MySQLClusters to the front of the examples, the most mature API version first. The generator
// starts with a MySQLBackup, which cannot run without a cluster.
func clustersFirst(examples string) (string, error) {
	var list []json.RawMessage
	if err := json.Unmarshal([]byte(examples), &list); err != nil {
		return "", fmt.Errorf("parse alm-examples: %w", err)
	}
	isCluster := func(example json.RawMessage) bool { return typeOf(example).Kind == mainKind }
	clusters := slices.DeleteFunc(slices.Clone(list), func(example json.RawMessage) bool { return !isCluster(example) })
	slices.SortStableFunc(clusters, func(a, b json.RawMessage) int { return byMaturity(b, a) })
	text, err := json.MarshalIndent(slices.Concat(clusters, slices.DeleteFunc(list, isCluster)), "", "  ")
	if err != nil {
		return "", fmt.Errorf("write alm-examples: %w", err)
	}
	return string(text), nil
}
