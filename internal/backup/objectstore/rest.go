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
	return roundTrip(transport, built)
}

// roundTrip returns a statusError for any status but 2xx.
func roundTrip(transport http.RoundTripper, r *http.Request) (*http.Response, error) {
	response, err := transport.RoundTrip(r)
	if err != nil {
		return nil, fmt.Errorf("request to %s: %w", r.URL.Host, err)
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

// escape encodes all characters that have a meaning anywhere in a URL.
func escape(name string) string { return strings.ReplaceAll(url.QueryEscape(name), "+", "%20") }
