// SPDX-License-Identifier: Apache-2.0

package kubeapi

import (
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// Install adds CRDs for third-party kinds, which accept any content and stay until the server stops.
func (s *Server) Install(t *testing.T, group, version string, kinds ...string) {
	t.Helper()
	options := envtest.CRDInstallOptions{}
	for _, kind := range kinds {
		options.CRDs = append(options.CRDs, definition(group, version, kind))
	}
	if _, err := envtest.InstallCRDs(s.Config(t), options); err != nil {
		t.Fatalf("install CRDs of %s: %v", group, err)
	}
}

func definition(group, version, kind string) *apiextensionsv1.CustomResourceDefinition {
	anything, singular := true, strings.ToLower(kind)
	return &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: metav1.ObjectMeta{Name: singular + "s." + group},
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
