// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/onsi/gomega"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/admission/access"
	backupspec "github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/controller/accesspolicy"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

const (
	accessRef     = `mysqlClusterRef: {name: db}, `
	accessCluster = `version: 9.7.4, storage: {size: 1Gi}, `
	accessDaily   = `schedule: "@daily", `
	accessDump    = accessDaily + `databaseHost: legacy, s3Bucket: abc, `
)

// accessWorld has three users in one namespace. The author may write the operator's kinds and read one Secret, and the
// editor has the built-in role edit.
type accessWorld struct {
	admissionClient
	author, editor, operator client.Client
	// refuser is how the API server names the part that is expected to refuse.
	refuser string
}

func newAccessWorld(t *testing.T) *accessWorld {
	t.Helper()
	w := &accessWorld{Client: server.Client(t), namespace: server.Namespace(t)}
	as := func(user string, groups ...string) client.Client {
		config := server.Config(t)
		config.Impersonate, config.WarningHandler = rest.ImpersonationConfig{UserName: user, Groups: groups}, rest.NoWarnings{}
		c, err := client.New(config, client.Options{Scheme: kubeapi.Scheme(t)})
		wantAnswer(t, err, "")
		return c
	}
	w.author, w.editor, w.operator = as("author"), as("editor", "editors"), as(serviceAccount)
	bind := func(subjectKind, subject, roleKind, role string) {
		wantAnswer(t, w.Create(t.Context(), &rbacv1.RoleBinding{
			Namespace: w.namespace, GenerateName: "binding-",
			RoleRef: rbacv1.RoleRef{Kind: roleKind, Name: role}, Subjects: []rbacv1.Subject{{Kind: subjectKind, Name: subject}},
		}), "")
	}
	// No controller aggregates the role edit here, so its parts are bound.
	bind(rbacv1.GroupKind, "editors", "ClusterRole", "system:aggregate-to-view") // edit includes view
	var parts rbacv1.ClusterRoleList
	wantAnswer(t, w.List(t.Context(), &parts, client.MatchingLabels{"rbac.authorization.k8s.io/aggregate-to-edit": "true"}), "")
	for _, part := range parts.Items {
		bind(rbacv1.GroupKind, "editors", "ClusterRole", part.Name)
	}
	wantAnswer(t, w.Create(t.Context(), &rbacv1.Role{
		Namespace: w.namespace, Name: "author",
		Rules: []rbacv1.PolicyRule{
			{APIGroups: []string{naming.Group}, Resources: []string{"*"}, Verbs: []string{"*"}},
			{APIGroups: []string{""}, Resources: []string{"secrets"}, ResourceNames: []string{"mine"}, Verbs: []string{"get"}},
		},
	}), "")
	bind(rbacv1.UserKind, "author", "Role", "author")
	return w
}

// wantRefusal expects that the rule for a field has refused a request, or success if field is empty.
func (w *accessWorld) wantRefusal(t *testing.T, err error, field string) {
	t.Helper()
	if field == "" {
		wantAnswer(t, err, "")
	} else if text := fmt.Sprint(err); !apierrors.IsForbidden(err) || !strings.Contains(text, w.refuser) || !strings.Contains(text, field+": ") {
		t.Errorf("got %v, want %s to refuse %s", err, w.refuser, field)
	}
}

// awaitRefuser waits until the API server uses a new webhook, policy or role.
func (w *accessWorld) awaitRefuser(t *testing.T, refuser string) {
	t.Helper()
	w.refuser = refuser
	gomega.NewWithT(t).Eventually(func() error {
		return w.author.Create(t.Context(), w.object(t, "MySQLBackup", "trial", accessRef+`backupPath: s3://abc`), client.DryRunAll)
	}, time.Minute, 100*time.Millisecond).Should(gomega.MatchError(gomega.ContainSubstring(refuser)))
}

func (w *accessWorld) deletePolicy(t *testing.T) {
	t.Helper()
	named := metav1.ObjectMeta{Name: naming.AccessPolicy}
	for _, object := range []client.Object{
		&admissionregistrationv1.ValidatingAdmissionPolicyBinding{ObjectMeta: named}, &admissionregistrationv1.ValidatingAdmissionPolicy{ObjectMeta: named},
	} {
		wantAnswer(t, client.IgnoreNotFound(w.Delete(context.WithoutCancel(t.Context()), object)), "")
	}
}

func TestAuthorsGainNoPermissions(t *testing.T) {
	stop := startWebhooks(t, server.Client(t))
	defer stop()
	w := newAccessWorld(t)
	run := func(t *testing.T) {
		t.Helper()
		t.Run("new objects", w.testNewObjects)
		t.Run("changes", w.testChanges)
		t.Run("objects of the operator", w.testOperatorObjects)
	}

	w.deletePolicy(t) // another test's operator may have written it
	w.awaitRefuser(t, `admission webhook "access.`+naming.Group)
	t.Run("the webhook without the policy", run)
	t.Run("v1alpha1", func(t *testing.T) {
		w.wantRefusal(t, w.author.Create(t.Context(), flat(t, w.namespace, "8.4.6"), client.DryRunAll), "spec.backup.storagePath")
	})

	t.Cleanup(func() { w.deletePolicy(t) })
	writer := &accesspolicy.Writer{Client: w.operator}
	wantAnswer(t, writer.Write(t.Context()), "")
	w.awaitRefuser(t, "ValidatingAdmissionPolicy '"+naming.AccessPolicy)
	t.Run("v1alpha1 with the policy", func(t *testing.T) {
		w.wantRefusal(t, w.author.Create(t.Context(), flat(t, w.namespace, "8.4.6"), client.DryRunAll), "spec.backup.storagePath")
		w.wantRefusal(t, w.editor.Create(t.Context(), flat(t, w.namespace, "8.4.6"), client.DryRunAll), "")
	})
	stop()
	t.Run("the policy while the webhook is down", run)
	t.Run("the policy is repaired, and otherwise not written", w.testPolicyWrites)
}

// accessCase is a new object. field is the first one that the author may not set, if any.
type accessCase struct{ kind, metadata, spec, field string }

func accessCases() []accessCase {
	const backup, schedule, cluster, key = "MySQLBackup", "MySQLBackupSchedule", "MySQLCluster", naming.Group + "/"
	cases := []accessCase{
		{backup, ``, accessRef + `method: Logical, retentionDays: 1`, ""},
		{cluster, ``, accessCluster + `initialSQL: {secretRef: {name: mine}}`, ""},
		{cluster, ``, accessCluster + `initialSQL: {secretRef: {name: other}}`, "spec.initialSQL.secretRef"},
		{cluster, ``, accessCluster + `initialSQL: {configMapRef: {name: mine}}`, "spec.initialSQL.configMapRef"},
		{"MySQLDatabase", ``, accessRef + `initialSQL: {secretRef: {name: mine}}`, ""},
		{"MySQLDatabase", ``, accessRef + `initialSQL: {secretRef: {name: other}}`, "spec.initialSQL.secretRef"},
		{"MySQLDatabase", ``, accessRef + `initialSQL: {configMapRef: {name: mine}}`, "spec.initialSQL.configMapRef"},
		{backup, `labels: {team: a}, annotations: {note: b}`, accessRef, ""},
		{backup, ``, accessRef + `backupPath: nfs://elsewhere/x`, "spec.backupPath"},
		{backup, ``, accessRef + `additionalPaths: ["local://another"]`, "spec.additionalPaths"},
		{backup, `annotations: {` + key + `schedule: nightly}`, accessRef, "metadata.annotations[" + key + "schedule]"},
		{backup, `annotations: {` + key + `keep: "1"}`, accessRef, "metadata.annotations[" + key + "keep]"},
		{backup, `annotations: {` + key + `run: "{}"}`, accessRef, "metadata.annotations[" + key + "run]"},
		{backup, `labels: {` + key + `trigger: automatic}`, accessRef, "metadata.labels[" + key + "trigger]"},
		{backup, `labels: {` + key + `backup-settings: a}`, accessRef, "metadata.labels[" + key + "backup-settings]"},
		{backup, `name: db-final-0123abcd`, accessRef, "metadata.name"},
		{backup, `name: ` + backupspec.RunName(&metav1.ObjectMeta{Name: "nightly"}, time.Unix(0, 0)), accessRef, "metadata.name"},
		{schedule, ``, accessRef + accessDaily + `retention: 3`, ""},
		{schedule, ``, accessRef + accessDaily + `backupPath: local://another`, "spec.backupPath"},
		{schedule, ``, accessDump + `image: other`, "spec.s3Bucket"},
		{"MySQLTableRestore", ``, accessRef + `objects: [{database: a}]`, ""},
		{"MySQLTableRestore", ``, accessRef + `objects: [{database: a}], backupRef: {name: of-another}`, "spec.backupRef"},
		{"MySQLRestore", ``, accessRef, ""},
		{"MySQLRestore", ``, accessRef + `backupRef: {name: of-another}`, "spec.backupRef"},
		{"MySQLUser", ``, accessRef + `secretTemplate: {data: {URL: x}}`, "spec.secretTemplate"},
		{cluster, ``, accessCluster + `secretTemplate: {labels: {a: b}}`, "spec.secretTemplate"},
		{cluster, ``, accessCluster + `allowedNamespaces: [{selector: {}}]`, "spec.allowedNamespaces"},
		{"MySQLUser", ``, accessRef, ""},
		{"MySQLUser", ``, accessRef + `passwordSecretRef: {name: mine}`, ""},
		{"MySQLUser", ``, accessRef + `passwordSecretRef: {name: theirs}`, "spec.passwordSecretRef"},
		{cluster, ``, accessCluster + `backup: {schedule: "@daily"}, tls: {secretRef: {name: mine}}`, ""},
		{cluster, ``, accessCluster + `tls: {secretRef: {name: theirs}}`, "spec.tls.secretRef"},
		{cluster, ``, accessCluster + `image: other:9.7.4`, "spec.image"},
		{cluster, ``, accessCluster + `imagePullSecrets: [{name: theirs}]`, "spec.imagePullSecrets"},
		{cluster, ``, accessCluster + `podTemplate: {spec: {containers: [{name: c, image: other}]}}`, "spec.podTemplate"},
		{cluster, ``, accessCluster + `router: {image: other}`, "spec.router.image"},
		{cluster, ``, accessCluster + `bootstrap: {recovery: {backupRef: {name: b}}}`, "spec.bootstrap.recovery"},
		{cluster, ``, accessCluster + `bootstrap: {recovery: {import: true}}, import: {source: {host: a, secretRef: {name: b}}}`, "spec.import.source"},
		{cluster, ``, accessCluster + `sites: {group: g, self: a, primary: {site: a, term: 1}, ` +
			`peers: [{name: b, stream: {host: b, secretRef: {name: mine}}}]}`, "spec.sites.peers"},
		{cluster, ``, accessCluster + `backup: {storagePath: s3://abc}`, "spec.backup.storagePath"},
		{cluster, ``, accessCluster + `backup: {pods: {env: [{name: A, secretKeyRef: {name: theirs}}]}}`, "spec.backup.pods"},
		{cluster, `annotations: {` + key + `v1alpha1-backup: "{}"}`, accessCluster, "metadata.annotations[" + key + "v1alpha1-backup]"},
		{cluster, `annotations: {` + key + `prune-timelines: a}`, accessCluster, "metadata.annotations[" + key + "prune-timelines]"},
	}
	for name, value := range map[string]string{"s3SecretRef": "{name: mine}", "encryptionSecretRef": "{name: mine}", "serviceAccountName": "other"} {
		cases = append(cases,
			accessCase{backup, ``, accessRef + name + ": " + value, "spec." + name},
			accessCase{schedule, ``, accessRef + accessDaily + name + ": " + value, "spec." + name},
			accessCase{cluster, ``, accessCluster + "backup: {" + name + ": " + value + "}", "spec.backup." + name})
	}
	return cases
}

// dumpChanges are changes of the schedule of an external server that need a permission.
func dumpChanges() map[string]string {
	return map[string]string{
		"databaseHost": "elsewhere", "databasePort": "3307", "databaseName": "other", "databaseUser": "other", "image": "other",
		"passwordSecretRef": "null", "tls": "{mode: Disabled}", "s3Bucket": "def", "s3Prefix": "other",
	}
}

func TestEveryAccessRuleHasCase(t *testing.T) {
	var tested []string
	for _, c := range accessCases() {
		tested = append(tested, strings.ToLower(c.kind)+"s "+c.field)
	}
	for name := range dumpChanges() {
		tested = append(tested, "mysqlbackupschedules spec."+name)
	}
	for _, rule := range access.Rules() {
		if !slices.Contains(tested, rule.Resource+" "+rule.Field()) {
			t.Errorf("%s of %s is not tested", rule.Field(), rule.Resource)
		}
	}
}

func (w *accessWorld) testNewObjects(t *testing.T) {
	for _, c := range accessCases() {
		object := w.parse(t, fmt.Sprintf(`{apiVersion: mysql.keelson.dev/v1, kind: %s, metadata: {%s}, spec: {%s}}`, c.kind, c.metadata, c.spec))
		if object.GetName() == "" {
			object.SetGenerateName("new-")
		}
		w.wantRefusal(t, w.author.Create(t.Context(), object.DeepCopy(), client.DryRunAll), c.field)
		w.wantRefusal(t, w.editor.Create(t.Context(), object, client.DryRunAll), "")
	}
}

// testChanges lets the author change objects of the editor, which have fields that the author could not set.
func (w *accessWorld) testChanges(t *testing.T) {
	ctx := t.Context()
	schedule := w.object(t, "MySQLBackupSchedule", "stored", accessDump+`passwordSecretRef: {name: theirs}`)
	backup := w.object(t, "MySQLBackup", "stored", accessRef+`additionalPaths: ["s3://abc"]`)
	user := w.object(t, "MySQLUser", "stored", accessRef+`passwordSecretRef: {name: theirs}`)
	cluster := w.object(t, "MySQLCluster", "stored", accessCluster+`podTemplate: {spec: {priorityClassName: high, priority: 1}}`)
	stored := []*unstructured.Unstructured{schedule, backup, user, cluster}
	for _, object := range stored {
		object.SetFinalizers([]string{naming.Finalizer})
		wantAnswer(t, w.editor.Create(ctx, object), "")
	}
	change := func(object *unstructured.Unstructured, patch, field string) {
		t.Helper()
		w.wantRefusal(t, w.author.Patch(ctx, object.DeepCopy(), mergePatch(t, patch), client.DryRunAll), field)
		w.wantRefusal(t, w.editor.Patch(ctx, object.DeepCopy(), mergePatch(t, patch), client.DryRunAll), "")
	}
	for name, value := range dumpChanges() {
		change(schedule, "spec: {"+name+": "+value+"}", "spec."+name)
	}
	change(schedule, `spec: {suspend: true}`, "")
	change(backup, `metadata: {annotations: {`+naming.AnnotationRun+`: "{}"}}`, "metadata.annotations["+naming.AnnotationRun+"]")
	change(backup, `metadata: {annotations: {`+naming.AnnotationKeep+`: "1"}}`, "metadata.annotations["+naming.AnnotationKeep+"]")
	change(backup, `spec: {deletionPolicy: Delete}`, "")
	change(user, `spec: {passwordSecretRef: {key: other}}`, "spec.passwordSecretRef")
	change(user, `spec: {passwordSecretRef: {name: mine}}`, "")
	change(user, `spec: {passwordSecretRef: null}`, "")
	change(user, `spec: {maxConnections: 5}`, "")
	change(cluster, `spec: {podTemplate: {spec: {priorityClassName: low}}}`, "spec.podTemplate")
	change(cluster, `{metadata: {annotations: {`+naming.AnnotationPaused+`: "true"}}, spec: {replicas: 5}}`, "")

	wantAnswer(t, w.author.SubResource("scale").Patch(ctx, cluster.DeepCopy(), mergePatch(t, `spec: {replicas: 5}`)), "")
	wantAnswer(t, w.operator.Status().Patch(ctx, cluster, mergePatch(t, `status: {ha: {epoch: 7}}`)), "")
	for _, object := range stored {
		wantAnswer(t, w.author.Delete(ctx, object), "")
		wantAnswer(t, w.author.Patch(ctx, object, mergePatch(t, `metadata: {finalizers: null}`)), "")
		if err := w.Get(ctx, client.ObjectKeyFromObject(object), object); !apierrors.IsNotFound(err) {
			t.Errorf("%s still exists: %v", object.GetKind(), err)
		}
	}
}

func (w *accessWorld) testOperatorObjects(t *testing.T) {
	run := backupspec.NewBackup(w.namespace, "nightly-20270101-0200-0123abcd", "db", naming.TriggerSchedule)
	run.Annotations = map[string]string{naming.AnnotationSchedule: "nightly", naming.AnnotationKeep: "3"}
	run.Spec.BackupPath, run.Spec.ServiceAccountName = "s3://abc", "backups"
	wantAnswer(t, w.operator.Create(t.Context(), run, client.DryRunAll), "")
}

// countingClient counts applies.
type countingClient struct {
	client.Client
	applies int
}

func (c *countingClient) Apply(ctx context.Context, object runtime.ApplyConfiguration, options ...client.ApplyOption) error {
	c.applies++
	return c.Client.Apply(ctx, object, options...)
}

func (w *accessWorld) testPolicyWrites(t *testing.T) {
	g, ctx := gomega.NewWithT(t), t.Context()
	policy := &admissionregistrationv1.ValidatingAdmissionPolicy{Name: naming.AccessPolicy}
	g.Expect(w.Patch(ctx, policy, mergePatch(t, `spec: {validations: [{expression: "true"}]}`))).To(gomega.Succeed())
	counted := &countingClient{Client: w.operator}
	for range 2 {
		g.Expect((&accesspolicy.Writer{Client: counted}).Write(ctx)).To(gomega.Succeed())
	}
	g.Expect(counted.applies).To(gomega.Equal(1))
	g.Expect(w.Get(ctx, client.ObjectKeyFromObject(policy), policy)).To(gomega.Succeed())
	g.Expect(policy.Spec.Validations).To(gomega.HaveLen(len(access.Rules())))
	g.Expect(policy.OwnerReferences).To(gomega.ConsistOf(gomega.HaveField("Name", naming.ClusterCRD)))
}
