// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"fmt"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

// Any pod can send 1e-999999999, which would exhaust the memory of both operator replicas. The test quantity is
// rejected in the same way, but is cheap to parse if the check fails.
func TestWebhookRejectsOversizedQuantity(t *testing.T) {
	const endless, plain = `"resources":{"limits":{"cpu":"1e-1000"}}`, `"resources":{"limits":{"cpu":"1"}}`
	tests := map[string]struct {
		operation admissionv1.Operation
		old, sent string
		want      string // empty: it is allowed
	}{
		"in a new object":                {admissionv1.Create, "", endless, "such as 1e-1000"},
		"in a change":                    {admissionv1.Update, plain, endless, "such as 1e-1000"},
		"and another, in a change":       {admissionv1.Update, endless, `"replicas":5,` + endless, "such as 1e-1000"},
		"once, and then a plain one":     {admissionv1.Create, "", endless + "," + plain, ""}, // the last key wins
		"it is taken out":                {admissionv1.Update, endless, plain, ""},
		"its object is deleted":          {admissionv1.Delete, endless, "", ""},
		"its object loses its finalizer": {admissionv1.Update, endless, endless, ""},
		"a field of another type":        {admissionv1.Create, "", `"mysql":"fast"`, "mysql"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			object := func(fields string) runtime.RawExtension {
				return runtime.RawExtension{Raw: fmt.Appendf(nil, `{"apiVersion":"mysql.keelson.dev/v1","kind":"MySQLCluster","metadata":{"name":"db"},`+
					`"spec":{"version":"9.7.4","storage":{"size":"1Gi"},%s}}`, fields)}
			}
			request := admission.Request{Operation: test.operation}
			if test.old != "" {
				request.OldObject = object(test.old)
			}
			if test.sent != "" {
				request.Object = object(test.sent)
			}
			response := admission.WithValidator(runtime.NewScheme(), unstructuredValidator{newValidator()}).Handler.Handle(t.Context(), request)
			if response.Allowed != (test.want == "") || !strings.Contains(response.Result.Message, test.want) {
				t.Errorf("the answer is %t, %q, want %q", response.Allowed, response.Result.Message, test.want)
			}
		})
	}
}

func TestWebhookComparesTheVersionWithTheStatus(t *testing.T) {
	object := func(version string) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: map[string]any{
			"metadata": map[string]any{"name": "db"},
			"spec":     map[string]any{"version": version, "storage": map[string]any{"size": "1Gi"}},
			"status":   map[string]any{"mysql": map[string]any{"version": "8.4.2"}},
		}}
	}
	validator := unstructuredValidator{newValidator()}
	if _, err := validator.ValidateUpdate(t.Context(), object("8.4.2"), object("9.7.4")); err != nil {
		t.Errorf("the next series: %v", err)
	}
	_, err := validator.ValidateUpdate(t.Context(), object("8.4.2"), object("8.0.32"))
	if err == nil || !strings.Contains(err.Error(), "cannot be downgraded") {
		t.Errorf("the previous series: %v", err)
	}
}

func TestWebhookComparesInheritedLabelsWithTheObject(t *testing.T) {
	tracked := map[string]any{"labels": map[string]any{"app.kubernetes.io/instance": "shop"}}
	object := &unstructured.Unstructured{Object: map[string]any{
		"metadata": map[string]any{"name": "db", "labels": tracked["labels"]},
		"spec":     map[string]any{"version": "9.7.4", "storage": map[string]any{"size": "2Gi"}, "inheritedMetadata": tracked},
	}}
	_, err := unstructuredValidator{newValidator()}.ValidateCreate(t.Context(), object)
	if err == nil || !strings.Contains(err.Error(), "podTemplate.labels") {
		t.Errorf("got %v, want a refusal with the remedy", err)
	}
}
