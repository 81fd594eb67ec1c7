// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"sync"
)

// memory caches the API server's responses for one namespace until the next write to that kind. All writers share it
// and no other controller runs, so it is never stale. It saves about 90% of these tests' requests.
type memory struct {
	namespace string

	mu      sync.Mutex
	writes  map[string]int // by kind
	answers map[string]answer
}

// answer is a cached response and the number of writes to its kind before it.
type answer struct {
	response http.Response
	body     []byte
	writes   int
}

func newMemory(namespace string) *memory {
	return &memory{namespace: namespace, writes: map[string]int{}, answers: map[string]answer{}}
}

// wrap returns a transport that checks the cache first.
func (m *memory) wrap(next http.RoundTripper) http.RoundTripper {
	return transport(func(request *http.Request) (*http.Response, error) {
		_, path, inside := strings.Cut(request.URL.Path, "/namespaces/"+m.namespace+"/")
		kind, _, _ := strings.Cut(path, "/")
		switch {
		case !inside:
			return next.RoundTrip(request)
		case request.Method != http.MethodGet:
			// Invalidate before and after the write, to cover concurrent reads.
			m.wrote(kind)
			defer m.wrote(kind)
			return next.RoundTrip(request)
		}
		return m.read(request, kind, next)
	})
}

type transport func(*http.Request) (*http.Response, error)

func (t transport) RoundTrip(request *http.Request) (*http.Response, error) { return t(request) }

func (m *memory) wrote(kind string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.writes[kind]++
}

func (m *memory) read(request *http.Request, kind string, next http.RoundTripper) (*http.Response, error) {
	key := request.URL.String() + " " + request.Header.Get("Accept")
	m.mu.Lock()
	known, found := m.answers[key]
	writes := m.writes[kind]
	m.mu.Unlock()
	if found && known.writes == writes {
		return known.again(request), nil
	}
	response, err := next.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}
	got := answer{response: *response, body: body, writes: writes}
	// The first request for a custom resource can get 429 while the API server initializes its storage.
	if response.StatusCode != http.StatusTooManyRequests {
		m.mu.Lock()
		m.answers[key] = got
		m.mu.Unlock()
	}
	return got.again(request), nil
}

func (a answer) again(request *http.Request) *http.Response {
	response := a.response
	response.Request, response.Header = request, a.response.Header.Clone()
	response.Body = io.NopCloser(bytes.NewReader(a.body))
	return &response
}
