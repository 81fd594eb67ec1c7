// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"crypto/tls"
	"errors"
	"net/http"

	apiwait "k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// RetryWatches wraps a client transport so that a watch request is repeated until it reaches the API server. An
// informer that sees the failures backs off for up to a minute, and its cache would be stale for that long after an
// outage. A certificate error is returned, because waiting would not fix it.
func RetryWatches(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(request *http.Request) (*http.Response, error) {
		if request.Method != http.MethodGet || request.URL.Query().Get("watch") != "true" {
			return next.RoundTrip(request)
		}
		var response *http.Response
		logged := false
		err := apiwait.PollUntilContextCancel(request.Context(), Jitter(WatchInterval), true, func(ctx context.Context) (bool, error) {
			var err error
			response, err = next.RoundTrip(request) //nolint:bodyclose // the caller closes it
			if _, untrusted := errors.AsType[*tls.CertificateVerificationError](err); untrusted {
				return false, err
			}
			if err != nil && ctx.Err() == nil && !logged {
				log.FromContext(ctx).Info("Failed to start a watch; retrying", "path", request.URL.Path, "err", err.Error())
				logged = true
			}
			return err == nil, nil
		})
		return response, err
	})
}
