// SPDX-License-Identifier: Apache-2.0

package conversion

import (
	"encoding/json"
	"fmt"

	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// fields is a JSON object.
type fields = map[string]any

// put sets a field, or removes it when there is no value.
func put(in fields, name string, value any) {
	if value == nil {
		delete(in, name)
		return
	}
	in[name] = value
}

// part returns a copy of a nested object, or an empty one if it does not exist.
func part(in fields, path ...string) (fields, error) {
	found, _, err := unstructured.NestedMap(in, path...)
	if found == nil {
		found = fields{}
	}
	return found, err //nolint:wrapcheck // it names the field
}

// MySQLClusterToV1alpha1 converts a v1 cluster to v1alpha1. The apiVersion and kind of out must already be set.
func MySQLClusterToV1alpha1(in, out *unstructured.Unstructured) error {
	spec, err := part(in.Object, "spec")
	if err != nil {
		return err
	}
	status, err := part(in.Object, "status")
	if err != nil {
		return err
	}
	put(out.Object, "metadata", runtime.DeepCopyJSONValue(in.Object["metadata"]))
	annotations := out.GetAnnotations()
	flat := fields{}
	put(flat, "replicas", spec["replicas"])
	put(flat, "version", spec["version"])
	if storage, ok := spec["storage"].(fields); ok {
		put(flat, "storageSize", storage["size"])
	}
	view, err := viewOf(spec, status)
	if err != nil {
		return err
	}
	out.Object["spec"], out.Object["status"] = flat, view
	if err := backupToV1alpha1(spec, annotations, out); err != nil {
		return fmt.Errorf("convert spec.backup: %w", err)
	}
	return storeSpecAnnotation(out, annotations, spec)
}

// viewOf returns the status of v1alpha1.
func viewOf(spec, status fields) (fields, error) {
	summary := mysqlv1.MySQLClusterStatus{}
	subset := fields{}
	put(subset, "phase", status["phase"])
	put(subset, "conditions", status["conditions"])
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(subset, &summary); err != nil {
		return nil, fmt.Errorf("read status: %w", err)
	}
	view := fields{"phase": string(phaseOf(summary)), "readyReplicas": int64(0), "v1": fields{"spec": spec, "status": status}}
	if ready, ok := status["readyReplicas"]; ok {
		view["readyReplicas"] = ready
	}
	put(view, "masterNode", status["primary"])
	put(view, "conditions", status["conditions"])
	return view, nil
}

// MySQLClusterFromV1alpha1 converts a v1alpha1 cluster to v1. The apiVersion and kind of out must already be set.
func MySQLClusterFromV1alpha1(in, out *unstructured.Unstructured) error {
	flat, err := part(in.Object, "spec")
	if err != nil {
		return err
	}
	annotations := in.GetAnnotations()
	spec, err := specOf(in, annotations)
	if err != nil {
		return err
	}
	status, err := statusOf(in)
	if err != nil {
		return err
	}
	if err := merge(flat, spec); err != nil {
		return err
	}
	delete(annotations, naming.AnnotationV1Spec)
	annotations = backupFromV1alpha1(in, spec, annotations)
	put(out.Object, "metadata", runtime.DeepCopyJSONValue(in.Object["metadata"]))
	annotate(out, annotations)
	out.Object["spec"] = spec
	if len(status) > 0 {
		out.Object["status"] = status
	}
	return nil
}

// merge copies the v1alpha1 fields into a v1 spec.
func merge(flat, spec fields) error {
	version, _, err := unstructured.NestedString(flat, "version")
	if err != nil {
		return fmt.Errorf("spec%w", err)
	}
	if before, _ := spec["version"].(string); version != before {
		// image takes precedence over version, so the version change would have no effect if image were kept.
		delete(spec, "image")
		put(spec, "version", flat["version"])
	}
	put(spec, "replicas", flat["replicas"])
	storage, err := part(spec, "storage")
	if err != nil {
		return err
	}
	put(storage, "size", flat["storageSize"])
	spec["storage"] = storage
	return nil
}

// specOf returns the v1 spec that holds the fields which v1alpha1 lacks. The annotation is used only for new objects.
// On an existing object a client could have written anything there, and if an admission webhook changes a bare
// manifest, the API server converts it to v1 and back before it adds the status.
//
// The annotation is user input, and the API server stores the result without applying the v1 rules. A single stored
// object that cannot be decoded, or takes hours to decode, would stop the operator for all clusters.
func specOf(in *unstructured.Unstructured, annotations map[string]string) (fields, error) {
	kept, found, err := unstructured.NestedMap(in.Object, "status", "v1", "spec")
	if err != nil {
		return nil, err //nolint:wrapcheck // it names the field
	}
	if found {
		if _, err := validation.ReadSpec(kept); err != nil {
			return nil, fmt.Errorf("read status.v1.spec (write the object in v1): %w", err)
		}
		return kept, nil
	}
	if text, noted := annotations[naming.AnnotationV1Spec]; noted {
		if kept, err = readSpecAnnotation(text); err != nil {
			return nil, fmt.Errorf("read annotation %s, which holds the fields that exist only in v1 (remove it, or write the object in v1): %w", naming.AnnotationV1Spec, err)
		}
	}
	if kept == nil {
		kept = fields{}
	}
	return kept, nil
}

// readSpecAnnotation parses and checks the v1-spec annotation, which a user may have edited.
func readSpecAnnotation(text string) (fields, error) {
	var kept fields
	if err := utiljson.Unmarshal([]byte(text), &kept); err != nil {
		return nil, err //nolint:wrapcheck // the caller says what was read
	}
	_, err := validation.ReadSpec(kept)
	return kept, err
}

// statusOf returns the v1 status. If the object has none, it is derived from the v1alpha1 status.
func statusOf(in *unstructured.Unstructured) (fields, error) {
	kept, found, err := unstructured.NestedMap(in.Object, "status", "v1", "status")
	if err != nil || found {
		return kept, err //nolint:wrapcheck // it names the field
	}
	view, err := part(in.Object, "status")
	if err != nil {
		return nil, err
	}
	status := fields{}
	put(status, "readyReplicas", view["readyReplicas"])
	put(status, "primary", view["masterNode"])
	put(status, "conditions", view["conditions"])
	return status, nil
}

// storeSpecAnnotation stores the v1 spec in an annotation, so that a copy of the object without its status is complete.
// A spec that is too large is omitted, because an error here would make every v1alpha1 list request fail.
func storeSpecAnnotation(object *unstructured.Unstructured, annotations map[string]string, spec fields) error {
	text, err := json.Marshal(spec)
	if err != nil {
		return fmt.Errorf("write annotation %s: %w", naming.AnnotationV1Spec, err)
	}
	if annotations == nil {
		annotations = map[string]string{}
	}
	annotations[naming.AnnotationV1Spec] = string(text)
	if apivalidation.ValidateAnnotationsSize(annotations) != nil {
		delete(annotations, naming.AnnotationV1Spec)
	}
	annotate(object, annotations)
	return nil
}

// annotate sets the annotations, or omits the field if there are none.
func annotate(object *unstructured.Unstructured, annotations map[string]string) {
	if len(annotations) == 0 {
		annotations = nil
	}
	object.SetAnnotations(annotations)
}
