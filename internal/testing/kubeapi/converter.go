// SPDX-License-Identifier: Apache-2.0

package kubeapi

import (
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/keelson-dev/mysql-operator/internal/admission/webhook/convert"
)

// converter is the conversion webhook. Without it, the API server would serve the stored object unconverted under
// every version.
type converter struct {
	server *httptest.Server
	down   atomic.Bool
}

// start serves conversions and points the CRDs at this server.
func (c *converter) start(definitions []*apiextensionsv1.CustomResourceDefinition) error {
	handler, err := convert.Handler()
	if err != nil {
		return fmt.Errorf("make converter: %w", err)
	}
	c.server = httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if c.down.Load() {
			http.Error(w, "the test stopped the conversion webhook", http.StatusServiceUnavailable)
			return
		}
		handler.ServeHTTP(w, r)
	}))
	for _, d := range definitions {
		d.Spec.Conversion = &apiextensionsv1.CustomResourceConversion{
			Strategy: apiextensionsv1.WebhookConverter,
			Webhook: &apiextensionsv1.WebhookConversion{
				ConversionReviewVersions: []string{"v1"},
				ClientConfig: &apiextensionsv1.WebhookClientConfig{
					URL:      new(c.server.URL + convert.Path),
					CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.server.Certificate().Raw}),
				},
			},
		}
	}

	return nil
}

func (c *converter) stop() { c.server.Close() }

// StopConverting makes the conversion webhook fail until the test ends.
func (s *Server) StopConverting(t *testing.T) {
	t.Helper()
	s.converter.down.Store(true)
	t.Cleanup(func() { s.converter.down.Store(false) })
}
