// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"cmp"
	"context"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"
)

const (
	maxErrorBody    = 16 << 10
	maxErrorMessage = 400
	// maxAnswer bounds a listing or a token. A page of 5000 blobs takes about 5 MiB.
	maxAnswer = 64 << 20
)

// request is one HTTP request to a REST API.
type request struct {
	method, url string
	header      http.Header
	body        io.Reader
	size        int64
	// authorize adds credentials to the finished request. It may be nil.
	authorize func(*http.Request) error
}

func postForm(address string, form url.Values) request {
	body := form.Encode()
	return request{
		method: http.MethodPost, url: address, body: strings.NewReader(body), size: int64(len(body)),
		header: http.Header{"Content-Type": {"application/x-www-form-urlencoded"}},
	}
}

// send returns a statusError for any status but 2xx. It does not use http.Client, which follows redirects with the
// credentials, and quotes the URL in errors although its query can be a credential.
func (r request) send(ctx context.Context, transport http.RoundTripper) (*http.Response, error) {
	if r.size == 0 {
		r.body = http.NoBody
	}
	built, err := http.NewRequestWithContext(ctx, r.method, r.url, r.body)
	if err != nil {
		return nil, final(errors.New("the URL of the request is invalid"))
	}
	built.ContentLength = r.size
	for name, values := range r.header {
		if values[0] != "" {
			built.Header.Set(name, values[0])
		}
	}
	if r.authorize != nil {
		if err := r.authorize(built); err != nil {
			return nil, err
		}
	}
	response, err := transport.RoundTrip(built)
	if err != nil {
		return nil, fmt.Errorf("request to %s: %w", built.URL.Host, err)
	}
	if response.StatusCode >= http.StatusMultipleChoices {
		return nil, newStatusError(response)
	}
	return response, nil
}

// decode sends the request and reads its JSON response.
func (r request) decode(ctx context.Context, transport http.RoundTripper, answer any) error {
	response, err := r.send(ctx, transport) //nolint:bodyclose // readAnswer closes it
	if err != nil {
		return err
	}
	return readAnswer(response, json.Unmarshal, answer)
}

func readAnswer(response *http.Response, unmarshal func([]byte, any) error, answer any) error {
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(io.LimitReader(response.Body, maxAnswer))
	if err != nil {
		return err
	}
	if err := unmarshal(text, answer); err != nil {
		return misconfigured("the response is not one of this API; check the endpoint and the proxy: %w", err)
	}
	return nil
}

// discard reads a response to its end, so that the connection is reused.
func discard(response *http.Response) {
	_, _ = io.CopyN(io.Discard, response.Body, maxErrorBody)
	_ = response.Body.Close()
}

// statusError is a response that reports an error.
type statusError struct {
	status        int
	header        http.Header
	code, message string
}

// newStatusError understands the errors of Azure Storage, of Google's APIs and of OAuth 2.0, and plain text.
func newStatusError(response *http.Response) statusError {
	text, _ := io.ReadAll(io.LimitReader(response.Body, maxErrorBody))
	_ = response.Body.Close()
	var azure struct {
		Code    string `xml:"Code"`
		Message string `xml:"Message"`
	}
	var google struct {
		Error struct {
			Message string `json:"message"`
			Errors  [1]struct {
				Reason string `json:"reason"`
			} `json:"errors"`
		} `json:"error"`
	}
	var oauth struct {
		Error       string `json:"error"`
		Description string `json:"error_description"`
	}
	_, _, _ = xml.Unmarshal(text, &azure), json.Unmarshal(text, &google), json.Unmarshal(text, &oauth)
	message := cmp.Or(azure.Message, google.Error.Message, oauth.Description, string(text))
	// Further lines hold a request ID and a time, which would make each message in a status a new one.
	message, _, _ = strings.Cut(strings.TrimSpace(message), "\n")
	return statusError{
		status: response.StatusCode, header: response.Header,
		code:    cmp.Or(azure.Code, google.Error.Errors[0].Reason, oauth.Error, response.Status),
		message: strings.ToValidUTF8(strings.TrimSpace(message[:min(len(message), maxErrorMessage)]), ""),
	}
}

func (e statusError) Error() string { return strings.TrimSuffix(e.code+": "+e.message, ": ") }

func (e statusError) isTransient() bool {
	return e.status >= http.StatusInternalServerError ||
		e.status == http.StatusRequestTimeout || e.status == http.StatusTooManyRequests
}

// classify handles the statuses that mean the same in every API.
func (e statusError) classify() error {
	switch {
	case e.isTransient():
		return e
	case e.status == http.StatusProxyAuthRequired:
		return refusedByProxy(e)
	case e.status == http.StatusRequestedRangeNotSatisfiable:
		return errPastEnd
	}
	return final(e)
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

// bearer holds an OAuth 2.0 access token, and renews it after half of its lifetime.
type bearer struct {
	// request builds the request for a token, and transport sends it.
	request   func() (request, error)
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

func (b *bearer) renew(ctx context.Context) error {
	r, err := b.request()
	if err != nil {
		return err
	}
	var answer struct {
		Token   string `json:"access_token"`
		Seconds int64  `json:"expires_in"`
	}
	if err := r.decode(ctx, b.transport, &answer); err != nil {
		return classifyToken(err, b.service, b.remedy)
	}
	if answer.Token == "" {
		return fmt.Errorf("%s returned no access token", b.service)
	}
	b.token, b.renewAt = answer.Token, now().Add(time.Duration(answer.Seconds)*time.Second/2)
	return nil
}

// dropIfRefused makes the next request use a new token. Otherwise a corrected permission or a revoked token would
// have no effect until the renewal. b may be nil.
func (b *bearer) dropIfRefused(e statusError) {
	if b != nil && (e.status == http.StatusUnauthorized || e.status == http.StatusForbidden) {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.renewAt = time.Time{}
	}
}

// parseServiceURL does not quote the text in its error, because a URL can contain a credential.
func parseServiceURL(text, key, secretName string) (string, error) {
	u, err := url.Parse(strings.TrimRight(text, "/"))
	if err != nil || !isHTTP(u) || u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return "", misconfigured("set %s in the %s to an https:// or http:// URL without a user or a query", key, secretName)
	}
	return u.String(), nil
}

func nonEmpty(parameters map[string]string) url.Values {
	values := url.Values{}
	for name, value := range parameters {
		if value != "" {
			values.Set(name, value)
		}
	}
	return values
}

func excerptOf(response *http.Response, versionHeader string) excerpt {
	return excerpt{
		body: response.Body, header: response.Header, length: response.ContentLength,
		version: response.Header.Get(versionHeader),
	}
}
