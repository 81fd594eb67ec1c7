// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"golang.org/x/oauth2"
)

// bearer holds an OAuth 2.0 access token, and renews it after half of its lifetime.
type bearer struct {
	// fetch gets a new token with the cloud's library, which must send its requests through the client.
	fetch     func(context.Context, *http.Client) (*oauth2.Token, error)
	transport http.RoundTripper
	// service and remedy are for errors.
	service, remedy string

	mu      sync.Mutex
	token   string
	renewAt time.Time
}

func (b *bearer) authorize(r *http.Request) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !now().Before(b.renewAt) {
		if err := b.renew(r.Context()); err != nil {
			return err
		}
	}
	r.Header.Set("Authorization", "Bearer "+b.token)
	return nil
}

// renew reports the failure of the last request in place of the library's error, which does not say whether a retry can
// help. A redirect is such a failure, so the libraries follow none.
func (b *bearer) renew(ctx context.Context) error {
	var failure error
	token, err := b.fetch(ctx, &http.Client{Transport: transportFunc(func(r *http.Request) (response *http.Response, _ error) {
		response, failure = roundTrip(b.transport, r.WithContext(ctx))
		return response, failure
	})})
	if err != nil {
		return classifyToken(cmp.Or(failure, err), b.service, b.remedy)
	}
	if token.AccessToken == "" {
		return fmt.Errorf("%s returned no access token", b.service)
	}
	b.token, b.renewAt = token.AccessToken, now().Add(token.Expiry.Sub(now())/2)
	return nil
}

type transportFunc func(*http.Request) (*http.Response, error)

func (f transportFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// dropIfRefused makes the next request use a new token. Otherwise a corrected permission or a revoked token would
// have no effect until the renewal. b may be nil.
func (b *bearer) dropIfRefused(e statusError) {
	if b != nil && (e.status == http.StatusUnauthorized || e.status == http.StatusForbidden) {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.renewAt = time.Time{}
	}
}

// classifyToken explains the error of a request for credentials. It hides the status, which would be taken for the
// store's.
func classifyToken(err error, service, remedy string) error {
	switch e, answered := errors.AsType[statusError](err); {
	case !answered:
		return fmt.Errorf("get credentials from %s: %w", service, err)
	case e.status == http.StatusProxyAuthRequired:
		return refusedByProxy(e)
	case e.isTransient():
		return fmt.Errorf("get credentials from %s: %s", service, e.Error())
	default:
		return misconfigured("%s refuses to issue credentials; %s: %s", service, remedy, e.Error())
	}
}
