// SPDX-License-Identifier: Apache-2.0

//go:build e2e && olm

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// olmObject returns an OLM object in the operator's namespace. It is unstructured to avoid a dependency on OLM's types.
func olmObject(kind, name string) *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	object.SetAPIVersion(olmGroup)
	object.SetKind(kind)
	object.SetNamespace(naming.OperatorNamespace)
	object.SetName(name)
	return object
}

// offer creates the CatalogSource, and the namespace that the operator is installed into.
func offer(t *testing.T) {
	t.Helper()
	image := os.Getenv("E2E_CATALOG_IMAGE")
	if image == "" {
		t.Fatal("set E2E_CATALOG_IMAGE to the image of the catalog, or run make test-olm, which sets it")
	}
	text, err := os.ReadFile("testdata/olm.yaml")
	must(t, err)
	for document := range strings.SplitSeq(strings.ReplaceAll(string(text), "${CATALOG_IMAGE}", image), "\n---\n") {
		object := &unstructured.Unstructured{}
		must(t, yaml.Unmarshal([]byte(document), &object.Object))
		must(t, env.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(object), client.FieldOwner("e2e")))
	}
}

func subscribe(t *testing.T, spec map[string]any) {
	t.Helper()
	spec["name"], spec["source"], spec["sourceNamespace"], spec["channel"] = olmPackage, "keelson", olmNamespace, "stable-v0"
	s := olmObject("Subscription", "mysql-operator")
	s.Object["spec"] = spec
	must(t, env.Create(t.Context(), s))
}

// unsubscribe uninstalls the operator and waits until its last pod is gone. That pod cannot release its Lease, because
// OLM removes its RBAC permissions first.
func unsubscribe(t *testing.T) {
	t.Helper()
	for _, kind := range []string{"Subscription", "ClusterServiceVersion"} {
		must(t, env.DeleteAllOf(t.Context(), olmObject(kind, ""), client.InNamespace(naming.OperatorNamespace),
			client.MatchingLabels{"operators.coreos.com/" + olmPackage + "." + naming.OperatorNamespace: ""}))
	}
	eventually(t, olmTimeout, func() error {
		left := &corev1.PodList{}
		err := env.List(t.Context(), left, client.InNamespace(naming.OperatorNamespace))
		if err == nil && len(left.Items) > 0 {
			err = fmt.Errorf("%d pods of the operator are left", len(left.Items))
		}
		return err
	})
}

// approve waits for the InstallPlan of a release and approves it.
func approve(t *testing.T, name string) {
	t.Helper()
	eventually(t, olmTimeout, func() error {
		plans := &unstructured.UnstructuredList{}
		plans.SetAPIVersion(olmGroup)
		plans.SetKind("InstallPlanList")
		if err := env.List(t.Context(), plans, client.InNamespace(naming.OperatorNamespace)); err != nil {
			return err
		}
		for _, plan := range plans.Items {
			installs, _, err := unstructured.NestedStringSlice(plan.Object, "spec", "clusterServiceVersionNames")
			if err != nil || len(installs) != 1 || installs[0] != name {
				continue
			}
			if phase, _, _ := unstructured.NestedString(plan.Object, "status", "phase"); phase != "RequiresApproval" {
				return fmt.Errorf("%s is %q before it was approved", plan.GetName(), phase)
			}
			return env.Patch(t.Context(), &plan, client.RawPatch("application/merge-patch+json", []byte(`{"spec":{"approved":true}}`)))
		}
		return errors.Join(fmt.Errorf("none of %d plans installs %s", len(plans.Items), name), retryResolution(t.Context()))
	})
}

// retryResolution applies the manual's remedy if OLM has looked for the next release while the replaced one still
// existed. OLM would try again only after 15 minutes (operator-lifecycle-manager issue 2635).
func retryResolution(ctx context.Context) error {
	s := olmObject("Subscription", "mysql-operator")
	if err := env.Get(ctx, client.ObjectKeyFromObject(s), s); err != nil {
		return err
	}
	if !strings.Contains(fmt.Sprint(s.Object["status"]), "is not referenced by a subscription") {
		return nil
	}
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"retry":%q}}}`, time.Now().Truncate(10*time.Second).Format(time.RFC3339))
	return env.Patch(ctx, s, client.RawPatch("application/merge-patch+json", patch))
}

// succeeds waits until a release is the only installed one and has succeeded, and OLM will not replace its pods again.
func succeeds(t *testing.T, name string) {
	t.Helper()
	eventually(t, olmTimeout, func() error {
		list, err := installed(t.Context())
		if err != nil {
			return err
		}
		if got, want := strings.Join(list, ", "), name+" Succeeded"; got != want {
			return fmt.Errorf("installed is %q, want %q", got, want)
		}
		return errors.Join(settled(t.Context(), name), crdsApplied(t.Context()))
	})
}

// crdsApplied returns an error while OLM may still write the CRDs, which stalls requests for their objects and removes
// the conversion webhook for a moment.
func crdsApplied(ctx context.Context) error {
	plans, crd := &unstructured.UnstructuredList{}, &unstructured.Unstructured{}
	plans.SetAPIVersion(olmGroup)
	plans.SetKind("InstallPlanList")
	crd.SetGroupVersionKind(clusterCRD().GroupVersionKind())
	if err := errors.Join(env.List(ctx, plans, client.InNamespace(naming.OperatorNamespace)),
		env.Get(ctx, client.ObjectKey{Name: naming.ClusterCRD}, crd)); err != nil {
		return err
	}
	for _, plan := range plans.Items {
		if phase, _, _ := unstructured.NestedString(plan.Object, "status", "phase"); phase == "Installing" {
			return fmt.Errorf("InstallPlan %s is not complete", plan.GetName())
		}
	}
	if strategy, _, _ := unstructured.NestedString(crd.Object, "spec", "conversion", "strategy"); strategy != "Webhook" {
		return fmt.Errorf("the CRD's conversion is %q, want Webhook", strategy)
	}
	return nil
}

// webhookCertificate returns the Secret in which OLM keeps the webhook certificate.
func webhookCertificate(ctx context.Context) (*corev1.Secret, error) {
	d, err := operator(ctx)
	if err != nil {
		return nil, err
	}
	secret := &corev1.Secret{}
	return secret, env.Get(ctx, client.ObjectKey{Namespace: d.Namespace, Name: d.Name + "-service-cert"}, secret)
}

// settled returns an error until all of the operator's pods have a certificate that belongs to the release. One that
// belongs only to the replaced release is about to be deleted, and OLM then replaces the pods again.
func settled(ctx context.Context, name string) error {
	const hash = "olmcahash"
	secret, err := webhookCertificate(ctx)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(secret.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Name == name }) {
		return fmt.Errorf("the webhook certificate belongs to %+v, want %s", secret.OwnerReferences, name)
	}
	d, err := operator(ctx)
	if err != nil {
		return err
	}
	list := &corev1.PodList{}
	if err := env.List(ctx, list, client.InNamespace(d.Namespace), client.MatchingLabels(d.Spec.Selector.MatchLabels)); err != nil {
		return err
	}
	if len(list.Items) != int(*d.Spec.Replicas) || slices.ContainsFunc(list.Items, func(p corev1.Pod) bool {
		return !isReady(&p) || p.Annotations[hash] != secret.Annotations[hash]
	}) {
		return fmt.Errorf("OLM is still replacing the operator's %d pods", len(list.Items))
	}
	return nil
}

// installed lists the ClusterServiceVersions in the operator's namespace, with their phase and any failure reason.
func installed(ctx context.Context) ([]string, error) {
	list := &unstructured.UnstructuredList{}
	list.SetAPIVersion(olmGroup)
	list.SetKind("ClusterServiceVersionList")
	err := env.List(ctx, list, client.InNamespace(naming.OperatorNamespace))
	var out []string
	for _, item := range list.Items {
		phase, _, _ := unstructured.NestedString(item.Object, "status", "phase")
		reason, _, _ := unstructured.NestedString(item.Object, "status", "reason")
		if phase != "Succeeded" {
			phase += " " + reason
		}
		if reason != "Copied" {
			out = append(out, strings.TrimSpace(item.GetName()+" "+phase))
		}
	}
	return out, err
}

// explain logs the state of OLM if the test fails.
func explain(t *testing.T) {
	t.Cleanup(func() {
		if t.Failed() {
			dumpOLM(context.WithoutCancel(t.Context()), t)
		}
	})
}

// dumpOLM logs the status of the OLM objects and the pod logs.
func dumpOLM(ctx context.Context, t *testing.T) {
	for _, ns := range []string{olmNamespace, naming.OperatorNamespace} {
		for _, kind := range []string{"CatalogSource", "Subscription", "InstallPlan", "ClusterServiceVersion"} {
			list := &unstructured.UnstructuredList{}
			list.SetAPIVersion(olmGroup)
			list.SetKind(kind + "List")
			err := env.List(ctx, list, client.InNamespace(ns))
			for _, item := range list.Items {
				status, failed := yaml.Marshal(item.Object["status"])
				err = errors.Join(err, failed)
				t.Logf("%s %s:\n%.4000s", kind, item.GetName(), status)
			}
			if err != nil {
				t.Log(err)
			}
		}
		dumpLogs(ctx, t, ns)
	}
}
