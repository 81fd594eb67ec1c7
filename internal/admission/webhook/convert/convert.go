// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"context"
	"fmt"
	"net/http"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	webhookconversion "sigs.k8s.io/controller-runtime/pkg/webhook/conversion"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1alpha1 "github.com/keelson-dev/mysql-operator/api/v1alpha1"
	"github.com/keelson-dev/mysql-operator/internal/admission/conversion"
)

// Path is the conversion webhook path that the CRDs refer to.
const Path = "/convert"

// maxRequestBytes limits the request size. A v1alpha1 list converts all clusters at once, about 10 MB for a thousand.
// The API server presents no client certificate, so any client that reaches the port could send an unbounded request.
const maxRequestBytes = 16 << 20

// Handler converts objects between API versions, as JSON (see package conversion).
func Handler() (http.Handler, error) {
	scheme, registry := runtime.NewScheme(), webhookconversion.NewRegistry()
	clusters := mysqlv1.GroupVersion.WithKind("MySQLCluster")
	scheme.AddKnownTypeWithName(clusters, &unstructured.Unstructured{})
	scheme.AddKnownTypeWithName(mysqlv1alpha1.GroupVersion.WithKind(clusters.Kind), &unstructured.Unstructured{})
	if err := registry.RegisterConverter(clusters.GroupKind(), mysqlCluster{}); err != nil {
		return nil, fmt.Errorf("register converter of MySQLCluster: %w", err)
	}
	return http.MaxBytesHandler(webhookconversion.NewWebhookHandler(scheme, registry), maxRequestBytes), nil
}

type mysqlCluster struct{}

// ConvertObject converts src to dst, whose apiVersion and kind are already set.
func (mysqlCluster) ConvertObject(_ context.Context, src, dst runtime.Object) error {
	in, read := src.(*unstructured.Unstructured)
	out, written := dst.(*unstructured.Unstructured)
	switch {
	case !read || !written:
		return fmt.Errorf("%T cannot be converted to %T", src, dst)
	case out.GetAPIVersion() == mysqlv1.GroupVersion.String():
		return conversion.MySQLClusterFromV1alpha1(in, out)
	default:
		return conversion.MySQLClusterToV1alpha1(in, out)
	}
}
