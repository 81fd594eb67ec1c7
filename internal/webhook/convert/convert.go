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
	"github.com/keelson-dev/mysql-operator/internal/conversion"
)

// Path is where the API server has objects converted; the definitions name it.
const Path = "/convert"

// largest is the largest request that is read, in bytes. A client of v1alpha1 may have all clusters converted at once; a thousand take
// some 10 MB. The API server shows no certificate, so anybody who reaches the port could send one without an end.
const maxRequestBytes = 16 << 20

// Handler converts objects between their versions. It reads them as JSON, not as Go's types (see package conversion).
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

// ConvertObject fills in dst, which has its apiVersion and kind already.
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
