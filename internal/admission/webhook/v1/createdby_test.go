// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

func cluster(annotations string) runtime.RawExtension {
	const text = `{"apiVersion":"mysql.keelson.dev/v1","kind":"MySQLCluster","metadata":{"name":"db"%s},` +
		`"spec":{"version":"9.7.4","storage":{"size":"1024Mi"},"replication":{"maxAckDelay":"60s"},"ofTomorrow":[{"a":1}]}}`
	if annotations != "" {
		annotations = `,"annotations":` + annotations
	}
	return runtime.RawExtension{Raw: fmt.Appendf(nil, text, annotations)}
}

// Nothing else may change: 1024Mi stays 1024Mi, and unknown fields are kept.
func TestCreatorIsRecorded(t *testing.T) {
	const path = "/metadata/annotations"
	const key = path + "/mysql.keelson.dev~1created-by"
	tests := map[string]struct {
		operation admissionv1.Operation
		old, sent string
		want      string
	}{
		"a new cluster is its creator's": {
			admissionv1.Create, "", "", `[{"op":"add","path":"` + path + `","value":{"mysql.keelson.dev/created-by":"alice"}}]`,
		},
		"other annotations stay": {
			admissionv1.Create, "", `{"a":"b"}`, `[{"op":"add","path":"` + key + `","value":"alice"}]`,
		},
		"the creator cannot be forged": {
			admissionv1.Create, "", `{"mysql.keelson.dev/created-by":"bob"}`, `[{"op":"replace","path":"` + key + `","value":"alice"}]`,
		},
		"a change by another user changes nothing": {
			admissionv1.Update, `{"mysql.keelson.dev/created-by":"bob"}`, `{"mysql.keelson.dev/created-by":"bob"}`, `null`,
		},
		"it cannot be removed": {
			admissionv1.Update, `{"mysql.keelson.dev/created-by":"bob"}`, `{"a":"b"}`, `[{"op":"add","path":"` + key + `","value":"bob"}]`,
		},
		"it cannot be changed": {
			admissionv1.Update, `{"mysql.keelson.dev/created-by":"bob"}`, `{"mysql.keelson.dev/created-by":"eve"}`,
			`[{"op":"replace","path":"` + key + `","value":"bob"}]`,
		},
		"what was never noted is not invented later": {
			admissionv1.Update, "", `{"mysql.keelson.dev/created-by":"eve"}`, `[{"op":"remove","path":"` + key + `"}]`,
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			request := admission.Request{
				Operation: test.operation, Object: cluster(test.sent), UserInfo: authenticationv1.UserInfo{Username: "alice"},
			}
			if test.operation == admissionv1.Update {
				request.OldObject = cluster(test.old)
			}
			response := admission.WithDefaulter(runtime.NewScheme(), Defaulter{}).Handler.Handle(t.Context(), request)
			if !response.Allowed {
				t.Fatalf("the request was refused: %v", response.Result)
			}
			got, err := json.Marshal(response.Patches)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, string(got)); diff != "" {
				t.Errorf("patch mismatch (-want +got):\n%s", diff)
			}
		})
	}
}
