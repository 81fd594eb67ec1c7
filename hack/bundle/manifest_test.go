// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

// generated holds the relevant parts of a ClusterServiceVersion from operator-sdk.
const generated = `
apiVersion: operators.coreos.com/v1alpha1
kind: ClusterServiceVersion
metadata:
  name: keelson-mysql-operator.v1.2.3
  creationTimestamp: null
  annotations:
    alm-examples: |-
      [
        {"kind": "MySQLBackup", "apiVersion": "mysql.keelson.dev/v1"},
        {"kind": "MySQLCluster", "apiVersion": "mysql.keelson.dev/v1alpha1"},
        {"kind": "MySQLCluster",
         "apiVersion": "mysql.keelson.dev/v1"}
      ]
    createdAt: "2030-01-01T12:34:56Z"
    operators.operatorframework.io/builder: operator-sdk-unknown
spec:
  relatedImages:
  - {name: mysql-9-7-4, image: "example.com/mysql:9.7.4"}
  install:
    strategy: deployment
    spec:
      deployments:
      - name: manager
        spec:
          template:
            spec:
              containers:
              - name: manager
                image: IMAGE
                env:
                - {name: WATCH_NAMESPACE, value: ""}
                - {name: RELATED_IMAGE_MYSQL_9_7_4, value: "example.com/mysql@sha256:2"}
status: {}
`

func finished(t *testing.T, text string) map[string]any {
	t.Helper()
	out, err := finishManifest([]byte(text), extras{createdAt: "2026-12-17T00:00:00Z", icon: []byte("<svg/>"), builder: "v1.42.2"})
	if err != nil {
		t.Fatal(err)
	}
	var object map[string]any
	if err := yaml.Unmarshal(out, &object); err != nil {
		t.Fatal(err)
	}
	return object
}

func TestFinishAddsAnnotationsIconAndImages(t *testing.T) {
	object := finished(t, strings.Replace(generated, "IMAGE", "example.com/operator@sha256:1", 1))
	want := map[string]any{
		"name": "keelson-mysql-operator.v1.2.3",
		"annotations": map[string]any{
			"alm-examples": `[
  {
    "kind": "MySQLCluster",
    "apiVersion": "mysql.keelson.dev/v1"
  },
  {
    "kind": "MySQLCluster",
    "apiVersion": "mysql.keelson.dev/v1alpha1"
  },
  {
    "kind": "MySQLBackup",
    "apiVersion": "mysql.keelson.dev/v1"
  }
]`,
			"containerImage": "example.com/operator@sha256:1",
			"createdAt":      "2026-12-17T00:00:00Z",
			"features.operators.openshift.io/disconnected": "true",
			"operatorframework.io/initialization-resource": `{"kind":"MySQLCluster","apiVersion":"mysql.keelson.dev/v1"}`,
			"operators.operatorframework.io/builder":       "operator-sdk-v1.42.2",
		},
	}
	if diff := cmp.Diff(want, object["metadata"]); diff != "" {
		t.Errorf("metadata mismatch (-want +got):\n%s", diff)
	}
	spec, _ := object["spec"].(map[string]any)
	delete(spec, "install")
	want = map[string]any{
		"icon": []any{map[string]any{"base64data": "PHN2Zy8+", "mediatype": "image/svg+xml"}},
		"relatedImages": []any{
			map[string]any{"name": "manager", "image": "example.com/operator@sha256:1"},
			map[string]any{"name": "mysql-9-7-4", "image": "example.com/mysql@sha256:2"},
		},
	}
	if diff := cmp.Diff(want, spec); diff != "" {
		t.Errorf("spec mismatch (-want +got):\n%s", diff)
	}
	if _, ok := object["status"]; ok {
		t.Error("the manifest has a status")
	}
}

func TestFinishClearsDisconnectedForTaggedImage(t *testing.T) {
	object := finished(t, strings.Replace(generated, "IMAGE", "example.com/operator:v1", 1))
	metadata, _ := object["metadata"].(map[string]any)
	annotations, _ := metadata["annotations"].(map[string]any)
	if got := annotations["features.operators.openshift.io/disconnected"]; got != "false" {
		t.Errorf("disconnected = %v, want false", got)
	}
}

func TestWebhooksUseTheCertificateOfOLM(t *testing.T) {
	const argument = "--webhook-cert-path=/tmp/k8s-webhook-server/serving-certs"
	for name, test := range map[string]struct {
		webhooks string
		want     bool
	}{
		"a webhook": {webhooks: "  webhookdefinitions:\n  - {generateName: a, type: ConversionWebhook}\n", want: true},
		"none":      {},
	} {
		t.Run(name, func(t *testing.T) {
			out, err := finishManifest([]byte(strings.Replace(generated, "status: {}\n", test.webhooks, 1)), extras{})
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.Contains(string(out), argument); got != test.want {
				t.Errorf("the operator gets the certificate path: %t, want %t", got, test.want)
			}
		})
	}
}

func TestManifests(t *testing.T) {
	tests := map[string]struct {
		text string
		want string
	}{
		"conversion is left to OLM": {
			text: "kind: CustomResourceDefinition\nspec:\n  conversion:\n    strategy: Webhook\n  group: a\nstatus: {}\n",
			want: "kind: CustomResourceDefinition\nspec:\n  group: a\n",
		},
		"the Service of the webhooks is omitted": {text: "kind: Service\nmetadata:\n  name: mysql-operator-webhook-service\n"},
		"any other Service stays": {
			text: "kind: Service\nmetadata:\n  creationTimestamp: null\n  name: metrics\n",
			want: "kind: Service\nmetadata:\n  name: metrics\n",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got, err := finishManifest([]byte(test.text), extras{})
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, string(got)); diff != "" {
				t.Errorf("finishManifest() mismatch (-want +got):\n%s", diff)
			}
		})
	}
}

func TestFinishRejectsInvalidCSV(t *testing.T) {
	tests := map[string]struct {
		from, to string
		want     string
	}{
		"a Deployment without the operator": {from: "containers:", to: "initContainers:", want: "one container"},
		"no example":                        {from: "alm-examples: |-", to: "other: |-", want: "alm-examples"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			_, err := finishManifest([]byte(strings.Replace(generated, test.from, test.to, 1)), extras{})
			if err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("finishManifest() gave error %v, want one about %q", err, test.want)
			}
		})
	}
}

func TestFinishAddsPickerAfterEachReference(t *testing.T) {
	object := finished(t, strings.Replace(generated, "\nspec:\n", `
spec:
  customresourcedefinitions:
    owned:
    - specDescriptors: [{path: mysqlClusterRef}, {path: tls.secretRef}, {path: image}, {path: imagePullSecrets}, {path: backupRef}]
    - kind: WithoutDescriptors
`, 1))
	var want any
	if err := yaml.Unmarshal([]byte(`
owned:
- specDescriptors:
  - {path: mysqlClusterRef}
  - {path: mysqlClusterRef.name, displayName: MySQLCluster, x-descriptors: ["urn:alm:descriptor:io.kubernetes:mysql.keelson.dev:v1:MySQLCluster"]}
  - {path: tls.secretRef}
  - {path: tls.secretRef.name, displayName: Secret, x-descriptors: ["urn:alm:descriptor:io.kubernetes:Secret"]}
  - {path: image}
  - {path: imagePullSecrets}
  - {path: "imagePullSecrets[0].name", displayName: Secret, x-descriptors: ["urn:alm:descriptor:io.kubernetes:Secret"]}
  - {path: backupRef}
  - {path: backupRef.name, displayName: MySQLBackup, x-descriptors: ["urn:alm:descriptor:io.kubernetes:mysql.keelson.dev:v1:MySQLBackup"]}
- kind: WithoutDescriptors
`), &want); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, object["spec"].(map[string]any)["customresourcedefinitions"]); diff != "" {
		t.Errorf("descriptors mismatch (-want +got):\n%s", diff)
	}
}
