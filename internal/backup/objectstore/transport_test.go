// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"context"
	"encoding/base64"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/testing/s3"
)

// httpProxy is a forward proxy with a password. It connects only to loopback.
type httpProxy struct {
	url      string
	requests atomic.Int32
}

func startProxy(t *testing.T) *httpProxy {
	t.Helper()
	p := &httpProxy{}
	forward := &httputil.ReverseProxy{Rewrite: func(*httputil.ProxyRequest) {}, ErrorLog: log.New(io.Discard, "", 0)}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.requests.Add(1)
		switch {
		case r.Header.Get("Proxy-Authorization") != "Basic "+base64.StdEncoding.EncodeToString([]byte("user:right")):
			w.WriteHeader(http.StatusProxyAuthRequired)
		case r.URL.Hostname() != "127.0.0.1":
			w.WriteHeader(http.StatusForbidden)
		case r.Method == http.MethodConnect:
			tunnel(w, r)
		default:
			forward.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	p.url = "http://user:right@" + server.Listener.Addr().String()
	return p
}

func tunnel(w http.ResponseWriter, r *http.Request) {
	target, err := new(net.Dialer).DialContext(r.Context(), "tcp", r.Host)
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	defer func() { _ = target.Close() }()
	client, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer func() { _ = client.Close() }()
	_, _ = io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n")
	go func() { _, _ = io.Copy(target, client) }()
	_, _ = io.Copy(client, target)
}

// wantWorking uses each kind of request, and leaves no object.
func wantWorking(t *testing.T, store Store) {
	t.Helper()
	for _, content := range [][]byte{randomBytes(100), randomBytes(minPart + 1)} {
		must(t, put(t.Context(), store, "works/a", content))
		wantContent(t, store, "works/a", content)
	}
	wantListing(t, store, "works", []Object{{"works/a", minPart + 1}})
	must(t, store.Delete(t.Context(), "works/a"))
	wantListing(t, store, "works", nil)
}

// wantRefusals checks that each kind of request reports a wrong setting.
func wantRefusals(t *testing.T, store Store, text string) {
	t.Helper()
	limitsOf(store).retryFor = 0
	_, getErr := store.Get(t.Context(), "a")
	_, listErr := store.List(t.Context(), "")
	for _, err := range []error{
		getErr, listErr, store.Delete(t.Context(), "a"),
		put(t.Context(), store, "a", make([]byte, minPart)), put(t.Context(), store, "a", make([]byte, minPart+1)),
	} {
		wantError(t, err, ErrConfiguration, text)
	}
}

func TestS3UsesTheProxyOfTheSecret(t *testing.T) {
	server, proxy := s3.Start(t), startProxy(t)
	store := openBucket(t, server.Bucket, server.CredentialsDir)
	writeSecret(t, store, keyProxy, proxy.url)
	wantWorking(t, store)
	if proxy.requests.Load() == 0 {
		t.Error("the proxy was not used")
	}
	writeSecret(t, store, keyProxy, strings.Replace(proxy.url, "right", "wrong", 1))
	wantRefusals(t, store, "the proxy's user and password")
	writeSecret(t, store, keyProxy, "proxy:3128")
	wantRefusals(t, store, "correct PROXY_URL in the S3 Secret")
}

// The test only chooses routes. It resolves no name and opens no connection.
func TestProxyDependsOnItsOriginAndTheHost(t *testing.T) {
	for _, name := range []string{"NO_PROXY", "no_proxy"} {
		t.Setenv(name, ".svc")
	}
	for _, name := range []string{"HTTPS_PROXY", "https_proxy"} {
		t.Setenv(name, "http://environment")
	}
	lookup := func(_ context.Context, _, host string) ([]netip.Addr, error) {
		address, ok := map[string]string{"minio.storage": "10.0.0.1", "eks.example": "100.64.0.1", "s3.example": "192.0.2.1"}[host]
		if !ok {
			return nil, &net.DNSError{IsNotFound: true}
		}
		return []netip.Addr{netip.MustParseAddr(address)}, nil
	}
	for _, c := range []struct {
		inherited         bool
		given, host, want string
	}{
		{true, "", "s3.example", "environment"},
		{true, "", "unresolved.example", "environment"},
		{true, "", "minio.storage", ""},
		{true, "", "eks.example", ""},
		{false, "", "minio.storage", "environment"},
		{false, "", "minio.storage.svc", ""},
		{true, "http://secret", "minio.storage", "secret"},
		{true, noProxy, "s3.example", ""},
	} {
		choose, err := chooseProxy(Config{InheritedProxy: c.inherited}, c.given, lookup)
		must(t, err)
		for range 2 { // The second answer is cached.
			proxy, err := choose(httptest.NewRequestWithContext(t.Context(), http.MethodGet, "https://"+c.host, nil))
			must(t, err)
			if (proxy == nil) != (c.want == "") || proxy != nil && proxy.Host != c.want {
				t.Errorf("%+v: the proxy is %v", c, proxy)
			}
		}
	}
}

func TestPrivateHostStaysPrivateWhenALookupFails(t *testing.T) {
	hosts := &privateHosts{lookup: func(context.Context, string, string) ([]netip.Addr, error) {
		return []netip.Addr{netip.MustParseAddr("10.0.0.1")}, nil
	}}
	hosts.contains(t.Context(), "minio")
	hosts.known.Clear()
	hosts.lookup = func(context.Context, string, string) ([]netip.Addr, error) {
		return nil, &net.DNSError{IsTimeout: true}
	}
	if !hosts.contains(t.Context(), "minio") {
		t.Error("the request would go to the proxy")
	}
}
