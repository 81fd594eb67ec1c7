// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// admissionClient writes YAML objects to one namespace of an API server that calls the webhooks.
type admissionClient struct {
	client.Client
	namespace string
	warnings  *warningRecorder
}

func testBackupAdmission(t *testing.T, c client.Client, warnings *warningRecorder) {
	t.Helper()
	a := admissionClient{Client: c, namespace: server.Namespace(t), warnings: warnings}
	t.Run("the example manifests get their defaults", a.testExampleManifests)
	t.Run("invalid objects are rejected", a.testInvalidObjects)
	t.Run("the creator is recorded and protected", a.testCreator)
	t.Run("a completed backup is frozen", a.testCompletedBackup)
	t.Run("a cluster stored by 0.2.0 remains updatable", a.testStoredCluster)
}

func (a admissionClient) parse(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	object := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), object); err != nil {
		t.Fatal(err)
	}
	object.SetNamespace(a.namespace)
	return object
}

func (a admissionClient) object(t *testing.T, kind, name, spec string) *unstructured.Unstructured {
	t.Helper()
	return a.parse(t, `{apiVersion: mysql.keelson.dev/v1, kind: `+kind+`, metadata: {name: `+name+`}, spec: {`+spec+`}}`)
}

func mergePatch(t *testing.T, text string) client.Patch {
	t.Helper()
	patch, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return client.RawPatch(types.MergePatchType, patch)
}

// wantAnswer expects a rejection that contains want, or success if want is empty.
func wantAnswer(t *testing.T, err error, want string) {
	t.Helper()
	if want == "" && err != nil || want != "" && (!apierrors.IsInvalid(err) || !strings.Contains(err.Error(), want)) {
		t.Errorf("got %v, want %q", err, want)
	}
}

// wantSpec reads the object and compares the given fields of its spec.
func (a admissionClient) wantSpec(t *testing.T, want *unstructured.Unstructured) {
	t.Helper()
	got := want.DeepCopy()
	wantAnswer(t, a.Get(t.Context(), client.ObjectKeyFromObject(want), got), "")
	for name, value := range want.Object["spec"].(map[string]any) {
		if diff := cmp.Diff(value, got.Object["spec"].(map[string]any)[name]); diff != "" {
			t.Errorf("spec.%s of %s (-want +got):\n%s", name, want.GetName(), diff)
		}
	}
}

func (a admissionClient) testExampleManifests(t *testing.T) {
	a.warnings.take()
	for _, name := range []string{"cluster-flat.yaml", "backup.yaml", "schedule-external.yaml"} {
		text, err := os.ReadFile(filepath.Join("testdata", "manifests", name))
		wantAnswer(t, err, "")
		for document := range strings.SplitSeq(string(text), "---\n") {
			wantAnswer(t, a.Create(t.Context(), a.parse(t, document), client.FieldValidation("Strict")), "")
		}
	}
	if got := a.warnings.take(); strings.Contains(got, "<name>-backups") {
		t.Errorf("got warnings %q, want none about the default PVC", got)
	}
	a.wantSpec(t, a.object(t, "MySQLCluster", "shop", `replicas: 3, backup: {schedule: "0 2 * * *", retentionDays: 7}`))
	a.wantSpec(t, a.object(t, "MySQLBackup", "shop-full", `backupType: full, retentionDays: 7, retries: 3, deletionPolicy: Retain`))
	a.wantSpec(t, a.object(t, "MySQLBackup", "shop-incremental", `backupType: incremental, retentionDays: 14, replicas: 1`))
	a.wantSpec(t, a.object(t, "MySQLBackupSchedule", "legacy-nightly", `s3Bucket: shop-backups, retention: 7`))
}

func (a admissionClient) testCreator(t *testing.T) {
	const ref = `mysqlClusterRef: {name: shop}, `
	for kind, spec := range map[string]string{
		"MySQLBackup": ref, "MySQLBackupSchedule": ref + `schedule: "@daily"`, "MySQLRestore": ref + `backupRef: {name: b}`,
		"MySQLTableRestore": ref + `objects: [{database: a}]`,
	} {
		object := a.object(t, kind, "creator", spec)
		object.SetAnnotations(map[string]string{naming.AnnotationCreatedBy: "eve"})
		wantAnswer(t, a.Create(t.Context(), object), "")
		created := object.GetAnnotations()[naming.AnnotationCreatedBy]
		wantAnswer(t, a.Patch(t.Context(), object, mergePatch(t, `metadata: {annotations: null}`)), "")
		if updated := object.GetAnnotations()[naming.AnnotationCreatedBy]; created != "alice" || updated != "alice" {
			t.Errorf("the creator of a %s is %q, and %q after an update; want alice", kind, created, updated)
		}
	}
}

func (a admissionClient) testInvalidObjects(t *testing.T) {
	const (
		cluster  = `version: 9.7.4, storage: {size: 1Gi}, `
		ref      = `mysqlClusterRef: {name: shop}, `
		external = `schedule: "@daily", databaseHost: db, s3Bucket: abc, `
		future   = `target: {time: "2999-01-01T00:00:00Z"}`
	)
	for _, c := range []struct{ kind, spec, want string }{
		{"MySQLCluster", cluster + `backup: {schedule: nightly}`, "invalid schedule"},
		{"MySQLCluster", cluster + `backup: {volumeSize: 10}`, "between 512Mi and 1Pi"},
		{"MySQLCluster", cluster + `backup: {storagePath: azure://account.example/c}`, "not a container name"},
		{"MySQLCluster", cluster + `backup: {pods: {env: [{name: KEELSON_TASK}]}}`, "KEELSON_ is reserved"},
		{"MySQLCluster", cluster + `backup: {pods: {env: [{name: A, value: a, secretKeyRef: {name: s}}]}}`, "either value or"},
		{"MySQLCluster", cluster + `backup: {pods: {labels: {mysql.keelson.dev/cluster: a}}}`, "spec.backup.pods.labels"},
		{"MySQLCluster", cluster + `backup: {pods: {annotations: {"a b": c}}}`, "spec.backup.pods.annotations"},
		{"MySQLCluster", cluster + `bootstrap: {recovery: {backupRef: {name: b}, ` + future + `}}`, "in the future"},
		{"MySQLBackup", `mysqlClusterRef: {name: shop, namespace: other}`, "another namespace"},
		{"MySQLBackup", ref + `backupPath: s3://abc, additionalPaths: ["s3://abc"]`, "different path"},
		{"MySQLBackup", ref + `replicas: 2`, "additionalPaths"},
		{"MySQLBackupSchedule", external + `timeZone: Berlin`, "unknown time zone"},
		{"MySQLBackupSchedule", external + `method: Physical`, "can only be dumped"},
		{"MySQLBackupSchedule", external + ref, "either mysqlClusterRef"},
		{"MySQLBackupSchedule", ref + `schedule: "@daily", databaseName: shop`, "external server only"},
		{"MySQLUser", `mysqlClusterRef: {name: shop, namespace: other}, name: _u`, "another namespace"},
		{"MySQLUser", ref + `grants: [{privileges: [super]}]`, `"SUPER" is not allowed`},
		{"MySQLUser", ref + `secretTemplate: {data: {URL: "{{ .pasword }}"}}`, "key URL: unknown field .pasword"},
		{"MySQLCluster", cluster + `secretTemplate: {data: {password: x}}`, "the operator writes this key"},
		{"MySQLCluster", cluster + `allowedNamespaces: [{selector: {matchLabels: {a: "b c"}}}]`, "spec.allowedNamespaces[0].selector"},
		{"MySQLCluster", cluster + `allowedNamespaces: [{selector: {}, allowedGrants: [{privileges: [ALL]}]}]`, "set database"},
		{"MySQLDatabase", ref + `name: MySQL`, "system schema"},
		{"MySQLDatabase", ref + `characterSet: latin1, collation: utf8mb4_bin`, "does not belong"},
		{"MySQLTableRestore", ref + `objects: []`, "at least 1"},
		{"MySQLTableRestore", ref + `objects: [{database: a}], ` + future, "in the future"},
		{"MySQLTableRestore", ref + `objects: [{database: MySQL, table: user}]`, "belongs to MySQL"},
		{"MySQLTableRestore", ref + `objects: [{database: a, asTable: t}]`, "needs table"},
		{"MySQLTableRestore", ref + `objects: [{database: a, table: "t "}]`, "end with a space"},
		{"MySQLTableRestore", ref + `objects: [{database: a}, {database: b, table: t, asDatabase: a}]`, "the same place"},
		{"MySQLRestore", ref + future, "in the future"},
		{"MySQLRestore", ref + `target: {gtid: "3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5"}`, "one transaction"},
	} {
		wantAnswer(t, a.Create(t.Context(), a.object(t, c.kind, "invalid", c.spec)), c.want)
	}
	sized := a.object(t, "MySQLCluster", "sized", cluster+`deletionPolicy: BackupThenDelete, backup: {volumeSize: 2Gi}`)
	wantAnswer(t, a.Create(t.Context(), sized), "")
	wantAnswer(t, a.Patch(t.Context(), sized, mergePatch(t, `spec: {backup: {volumeSize: 1Gi}}`)), "cannot be decreased")
}

func (a admissionClient) testCompletedBackup(t *testing.T) {
	ctx := t.Context()
	backup := a.object(t, "MySQLBackup", "frozen", `mysqlClusterRef: {name: shop}, additionalPaths: ["s3://abc", "s3://def"]`)
	scale := func(replicas string) error {
		return a.SubResource("scale").Patch(ctx, backup.DeepCopy(), mergePatch(t, `spec: {replicas: `+replicas+`}`))
	}
	wantAnswer(t, a.Create(ctx, backup), "")
	wantAnswer(t, scale("2"), "")
	wantAnswer(t, scale("4"), "additionalPaths")
	wantAnswer(t, a.Status().Patch(ctx, backup, mergePatch(t, `status: {phase: Completed}`)), "")

	const frozen = "only deletionPolicy can be changed"
	wantAnswer(t, scale("3"), frozen)
	changes := map[string]struct{ value, want string }{
		"mysqlClusterRef": {`{name: other}`, "immutable"}, "deletionPolicy": {"Delete", ""},
		"backupType": {"incremental", frozen}, "method": {"Logical", frozen}, "retentionDays": {"1", frozen},
		"backupPath": {"s3://ghi", frozen}, "replicas": {"null", frozen}, "retries": {"0", frozen},
		"additionalPaths": {`["s3://def", "s3://abc"]`, frozen}, "serviceAccountName": {"other", frozen},
		"s3SecretRef": {`{name: other}`, frozen}, "encryptionSecretRef": {`{name: other}`, frozen},
		"volumeSnapshotClassName": {"fast", "applies only to the method VolumeSnapshot"},
	}
	// The CEL rule lists the fields, so a new field must be added to it.
	for _, field := range reflect.VisibleFields(reflect.TypeFor[mysqlv1.MySQLBackupSpec]()) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if change, ok := changes[name]; ok {
			wantAnswer(t, a.Patch(ctx, backup, mergePatch(t, `spec: {`+name+`: `+change.value+`}`)), change.want)
		} else if name != "" {
			t.Errorf("spec.%s is not tested", name)
		}
	}
}

func (a admissionClient) testStoredCluster(t *testing.T) {
	ctx := t.Context()
	hub := func(spec string) *unstructured.Unstructured { return a.object(t, "MySQLCluster", "stored", spec) }
	alpha := func(spec string) *unstructured.Unstructured {
		object := hub(spec)
		object.SetAPIVersion("mysql.keelson.dev/v1alpha1")
		return object
	}
	stored := hub(`version: 9.7.4, storage: {size: 1Gi}`)
	stored.SetAnnotations(map[string]string{naming.AnnotationV1Alpha1Backup: `{"schedule":"nightly","storagePath":"/x"}`})
	wantAnswer(t, a.Create(ctx, stored), "")

	wantAnswer(t, a.Patch(ctx, hub(""), mergePatch(t, `spec: {replicas: 4}`)), "")
	wantAnswer(t, a.Patch(ctx, alpha(""), mergePatch(t, `spec: {replicas: 5}`)), "")
	a.wantSpec(t, hub(`replicas: 5, backup: null`))
	a.wantSpec(t, alpha(`backup: {schedule: nightly, storagePath: /x}`))

	wantAnswer(t, a.Patch(ctx, alpha(""), mergePatch(t, `spec: {backup: {schedule: weekly}}`)), "invalid schedule")
	wantAnswer(t, a.Patch(ctx, alpha(""), mergePatch(t, `spec: {backup: {schedule: "@daily"}}`)), "")
	wantAnswer(t, a.Patch(ctx, hub(""), mergePatch(t, `spec: {backup: {method: Logical}}`)), "")
	wantAnswer(t, a.Patch(ctx, alpha(""), mergePatch(t, `spec: {backup: {storagePath: s3://abc}}`)), "")
	a.wantSpec(t, hub(`backup: {schedule: "@daily", method: Logical, storagePath: s3://abc}`))

	wantAnswer(t, a.Patch(ctx, alpha(""), mergePatch(t, `spec: {backup: null}`)), "")
	a.wantSpec(t, hub(`backup: null`))
	a.wantSpec(t, alpha(`backup: null`))
}
