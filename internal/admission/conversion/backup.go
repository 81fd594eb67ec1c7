// SPDX-License-Identifier: Apache-2.0

package conversion

import (
	"encoding/json"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	mysqlv1alpha1 "github.com/keelson-dev/mysql-operator/api/v1alpha1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// fieldBackupAnnotation is the field of status.v1 that records that spec.backup came from the annotation of release
// 0.2.0. Without it, any write in v1alpha1, even of a label, would change the v1 spec.
const fieldBackupAnnotation = "backupAnnotation"

// sharedBackupFields are the fields that spec.backup has in both versions.
func sharedBackupFields() []string { return []string{"schedule", "retentionDays", "storagePath"} }

// backupToV1alpha1 sets spec.backup of out from the v1 spec, or else moves it there from the annotation.
func backupToV1alpha1(spec fields, annotations map[string]string, out *unstructured.Unstructured) error {
	if backup, ok := spec["backup"].(fields); ok {
		flat := fields{}
		for _, name := range sharedBackupFields() {
			put(flat, name, backup[name])
		}
		return unstructured.SetNestedMap(out.Object, flat, "spec", "backup")
	}
	text := annotations[naming.AnnotationV1Alpha1Backup]
	flat := parseBackupAnnotation(text)
	if flat == nil {
		return nil
	}
	delete(annotations, naming.AnnotationV1Alpha1Backup)
	if err := unstructured.SetNestedField(out.Object, text, "status", "v1", fieldBackupAnnotation); err != nil {
		return err
	}
	return unstructured.SetNestedMap(out.Object, flat, "spec", "backup")
}

// backupFromV1alpha1 applies spec.backup of in to the v1 spec and returns the annotations. Settings that came from the
// annotation stay there until the client changes them.
func backupFromV1alpha1(in *unstructured.Unstructured, spec fields, annotations map[string]string) map[string]string {
	value, _, _ := unstructured.NestedFieldNoCopy(in.Object, "spec", "backup")
	flat, wanted := value.(fields)
	backup, existed := spec["backup"].(fields)
	if !wanted {
		if existed {
			// A remaining annotation would take effect again.
			delete(annotations, naming.AnnotationV1Alpha1Backup)
		}
		delete(spec, "backup")
		return annotations
	}
	text, _, _ := unstructured.NestedString(in.Object, "status", "v1", fieldBackupAnnotation)
	if !existed && encodesTo(flat, text) {
		if annotations == nil {
			annotations = map[string]string{}
		}
		annotations[naming.AnnotationV1Alpha1Backup] = text
		return annotations
	}
	spec["backup"] = mergeBackup(flat, backup)
	return annotations
}

func mergeBackup(flat, backup fields) fields {
	if backup == nil {
		backup = fields{}
	}
	for _, name := range sharedBackupFields() {
		put(backup, name, flat[name])
	}
	// Only v1alpha1 allows an empty path.
	if backup["storagePath"] == "" {
		delete(backup, "storagePath")
	}
	return backup
}

// parseBackupAnnotation returns nil for any text that release 0.2.0 did not write. Such an annotation is left in place.
func parseBackupAnnotation(text string) fields {
	known := json.NewDecoder(strings.NewReader(text))
	known.DisallowUnknownFields() // The API server would drop them.
	var backup fields
	if known.Decode(&mysqlv1alpha1.BackupSpec{}) != nil || utiljson.Unmarshal([]byte(text), &backup) != nil ||
		!encodesTo(backup, text) {
		return nil
	}
	return backup
}

func encodesTo(backup fields, text string) bool {
	encoded, err := json.Marshal(backup)
	return err == nil && string(encoded) == text
}
