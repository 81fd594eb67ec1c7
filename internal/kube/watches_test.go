// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"syscall"
	"testing"
	"testing/synctest"
)

func TestOnlyWatchesAreRetried(t *testing.T) {
	const outage = 180 // failed attempts
	for name, c := range map[string]struct {
		url      string
		failure  error
		attempts int
	}{
		"a watch":                  {"/api/v1/pods?watch=true", syscall.ECONNREFUSED, outage + 1},
		"a list":                   {"/api/v1/pods", syscall.ECONNREFUSED, 1},
		"an untrusted certificate": {"/api/v1/pods?watch=true", &tls.CertificateVerificationError{}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				attempts := 0
				transport := RetryWatches(roundTripper(func(*http.Request) (*http.Response, error) {
					if attempts++; attempts <= outage {
						return nil, c.failure
					}
					return &http.Response{Body: http.NoBody}, nil
				}))
				_, err := transport.RoundTrip(httptest.NewRequestWithContext(t.Context(), http.MethodGet, c.url, nil)) //nolint:bodyclose // it has no body
				if attempts != c.attempts || (err == nil) != (attempts > outage) {
					t.Errorf("got %v after %d attempts, want %d attempts", err, attempts, c.attempts)
				}
			})
		})
	}
}
