// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/keelson-dev/mysql-operator/internal/admission/access"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/manifests"
)

// TestWebhookNamesMatchManifests checks the names by which the operator looks up its own objects.
func TestWebhookNamesMatchManifests(t *testing.T) {
	for _, overlay := range []string{"default", "overlays/development", "overlays/production", "overlays/certmanager"} {
		t.Run(overlay, func(t *testing.T) {
			objects := manifests.Build(t, overlay)
			manifests.Find(t, objects, "Service", naming.WebhookService)
			services := []any{
				nested(t, manifests.Find(t, objects, "CustomResourceDefinition", naming.ClusterCRD), "spec", "conversion", "webhook", "clientConfig", "service"),
			}
			for kind, name := range map[string]string{
				"MutatingWebhookConfiguration": naming.WebhookMutating, "ValidatingWebhookConfiguration": naming.WebhookValidating,
			} {
				for _, webhook := range list(t, manifests.Find(t, objects, kind, name), "webhooks") {
					services = append(services, nested(t, &unstructured.Unstructured{Object: webhook}, "clientConfig", "service"))
				}
			}
			for _, service := range services {
				got, _ := service.(map[string]any)
				if got["name"] != naming.WebhookService || got["namespace"] != naming.OperatorNamespace {
					t.Errorf("a webhook is called through %v, want %s in %s", got, naming.WebhookService, naming.OperatorNamespace)
				}
			}
		})
	}
}

// TestWebhooksNeverBlock checks that status updates, finalizers and failover work while no webhook responds (ADR 0017).
// OLM does not install match conditions or namespace selectors.
func TestWebhooksNeverBlock(t *testing.T) {
	for _, object := range manifests.Build(t, "webhook") {
		if object.GetKind() == "Service" {
			continue
		}
		for _, webhook := range list(t, object, "webhooks") {
			if webhook["failurePolicy"] != "Ignore" || webhook["matchPolicy"] != "Equivalent" {
				t.Errorf("%v has failurePolicy %v and matchPolicy %v, want Ignore and Equivalent", webhook["name"], webhook["failurePolicy"], webhook["matchPolicy"])
			}
			if webhook["matchConditions"] != nil || webhook["namespaceSelector"] != nil {
				t.Errorf("%v has matchConditions or a namespaceSelector, which OLM does not install", webhook["name"])
			}
			for _, rule := range list(t, &unstructured.Unstructured{Object: webhook}, "rules") {
				// A webhook is named VERB.RESOURCE.GROUP, except for those that serve several kinds.
				name, _ := webhook["name"].(string)
				want := []any{strings.Split(name, ".")[1]}
				switch name {
				case "default.backups." + naming.Group:
					want = []any{"mysqlbackups", "mysqlbackupschedules", "mysqlrestores", "mysqltablerestores"}
				case naming.AccessPolicy:
					want = nil
					for _, resource := range access.Resources() {
						want = append(want, resource)
					}
				case "audit." + naming.Group:
					want = []any{"mysqlclusters", "mysqlclusters/scale", "mysqlbackups", "mysqlbackups/scale", "mysqlbackupschedules", "mysqlrestores", "mysqltablerestores", "mysqldatabases", "mysqlusers"}
				}
				if diff := cmp.Diff(want, rule["resources"]); diff != "" {
					t.Errorf("%v matches other resources (-want +got):\n%s", webhook["name"], diff)
				}
			}
		}
	}
}

// TestWebhookCertificateHasOneIssuer checks that, with cert-manager, the operator neither issues one nor may do so.
func TestWebhookCertificateHasOneIssuer(t *testing.T) {
	const role = "mysql-operator-webhook-certificates-role"
	has := func(dir string) bool {
		return slices.ContainsFunc(manifests.Build(t, dir), func(o *unstructured.Unstructured) bool { return o.GetName() == role })
	}
	if !has("overlays/production") || has("overlays/certmanager") {
		t.Errorf("role %s: production has it %v, want true; certmanager has it %v, want false", role, has("overlays/production"), has("overlays/certmanager"))
	}
	deployment := manifests.Find(t, manifests.Build(t, "overlays/certmanager"), "Deployment", "mysql-operator-controller-manager")
	containers := list(t, deployment, "spec", "template", "spec", "containers")
	if arguments, _ := containers[0]["args"].([]any); !slices.Contains(arguments, any("--webhook-cert-path=/etc/keelson/webhook")) {
		t.Errorf("with cert-manager the operator is started with %v, want --webhook-cert-path", arguments)
	}
}

func nested(t *testing.T, object *unstructured.Unstructured, path ...string) any {
	t.Helper()
	value, found, err := unstructured.NestedFieldNoCopy(object.Object, path...)
	if err != nil || !found {
		t.Fatalf("%s %s has no %v (%v)", object.GetKind(), object.GetName(), path, err)
	}

	return value
}

func list(t *testing.T, object *unstructured.Unstructured, path ...string) []map[string]any {
	t.Helper()
	values, _ := nested(t, object, path...).([]any)
	var out []map[string]any
	for _, value := range values {
		element, _ := value.(map[string]any)
		out = append(out, element)
	}

	return out
}
