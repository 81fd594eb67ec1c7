// SPDX-License-Identifier: Apache-2.0

package kubeapi

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// Install adds CRDs for third-party kinds, which accept any content and stay until the server stops.
func (s *Server) Install(t *testing.T, group, version string, kinds ...string) {
	t.Helper()
	definitions := make([]*apiextensionsv1.CustomResourceDefinition, len(kinds))
	for i, kind := range kinds {
		definitions[i] = definition(group, version, kind)
	}
	if err := install(t.Context(), s.Config(t), definitions); err != nil {
		t.Fatalf("install CRDs of %s: %v", group, err)
	}
}

// install also waits for aggregated discovery. Clients read it only once, and it lags behind what envtest waits for.
func install(ctx context.Context, config *rest.Config, definitions []*apiextensionsv1.CustomResourceDefinition) error {
	if _, err := envtest.InstallCRDs(config, envtest.CRDInstallOptions{CRDs: definitions}); err != nil {
		return err
	}
	client, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return err
	}
	return wait.PollUntilContextTimeout(ctx, 50*time.Millisecond, time.Minute, true, func(context.Context) (bool, error) {
		_, lists, _, err := client.GroupsAndMaybeResources()
		for _, d := range definitions {
			for _, version := range d.Spec.Versions {
				list := lists[schema.GroupVersion{Group: d.Spec.Group, Version: version.Name}]
				isKind := func(r metav1.APIResource) bool { return r.Kind == d.Spec.Names.Kind }
				if version.Served && (list == nil || !slices.ContainsFunc(list.APIResources, isKind)) {
					return false, err
				}
			}
		}
		return true, err
	})
}

func definition(group, version, kind string) *apiextensionsv1.CustomResourceDefinition {
	anything, singular := true, strings.ToLower(kind)
	return &apiextensionsv1.CustomResourceDefinition{
		Name: singular + "s." + group,
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: group, Scope: apiextensionsv1.NamespaceScoped,
			Names: apiextensionsv1.CustomResourceDefinitionNames{Plural: singular + "s", Singular: singular, Kind: kind, ListKind: kind + "List"},
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{
				Name: version, Served: true, Storage: true,
				Schema: &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{
					Type: "object", XPreserveUnknownFields: &anything,
				}},
			}},
		},
	}
}
