// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"sync"
	"time"

	"golang.org/x/net/http/httpproxy"
)

const (
	// noProxy is the value of keyProxy that selects a direct connection.
	noProxy = "none"
	// lookupTimeout bounds the DNS query for a route. Behind a proxy, public names often do not resolve at all.
	lookupTimeout = 5 * time.Second
	routeLifetime = time.Minute
)

// network holds the transports of one client.
type network struct {
	// remote reaches the store and the token services, through the proxy if there is one.
	remote http.RoundTripper
	// node reaches a credentials agent on the pod's node. A proxy would answer with the identity of its own machine.
	node http.RoundTripper
}

func newTransport(c Config, s secret, secretName string) (*http.Transport, error) {
	proxy, err := chooseProxy(c, s[keyProxy], net.DefaultResolver.LookupNetIP)
	if err != nil {
		return nil, misconfigured("correct %s in the %s: %w", keyProxy, secretName, err)
	}
	transport := &http.Transport{
		Proxy:                  proxy,
		OnProxyConnectResponse: checkTunnel,
		TLSClientConfig:        &tls.Config{MinVersion: tls.VersionTLS12},
		MaxIdleConnsPerHost:    parallelDeletes,
		IdleConnTimeout:        time.Minute,
		DisableCompression:     true,
	}
	if s[keyCA] == "" {
		return transport, nil
	}
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if !roots.AppendCertsFromPEM([]byte(s[keyCA])) {
		return nil, misconfigured("%s in the %s contains no PEM certificate; correct or remove it", keyCA, secretName)
	}
	transport.TLSClientConfig.RootCAs = roots
	return transport, nil
}

type (
	proxyFunc  func(*http.Request) (*url.URL, error)
	lookupFunc func(ctx context.Context, network, host string) ([]netip.Addr, error)
)

// chooseProxy prefers the Secret's proxy to the environment's. Its error does not quote a URL, which can contain a
// password.
func chooseProxy(c Config, given string, lookup lookupFunc) (proxyFunc, error) {
	if given == noProxy {
		return http.ProxyURL(nil), nil
	}
	if given != "" {
		u, err := url.Parse(given)
		if err != nil || !isHTTP(u) {
			return nil, errors.New("write http://[USER:PASSWORD@]HOST:PORT, the same with https, or " + noProxy)
		}
		return http.ProxyURL(u), nil
	}
	fromEnvironment, private := httpproxy.FromEnvironment().ProxyFunc(), &privateHosts{lookup: lookup}
	return func(r *http.Request) (*url.URL, error) {
		proxy, err := fromEnvironment(r.URL)
		if proxy != nil && c.InheritedProxy && private.contains(r.Context(), r.URL.Hostname()) {
			proxy = nil
		}
		return proxy, err
	}, nil
}

func isHTTP(u *url.URL) bool { return (u.Scheme == "http" || u.Scheme == "https") && u.Host != "" }

// privateHosts recognizes servers in the Kubernetes cluster or its network. The operator's NO_PROXY need not list
// them, and backups to them would stop if they went to a proxy for the internet.
type privateHosts struct {
	lookup lookupFunc
	// known has the answers of the last minute, and last the latest answer that a lookup gave.
	known, last sync.Map
}

func (p *privateHosts) contains(ctx context.Context, host string) bool {
	if private, ok := p.known.Load(host); ok {
		return private == true
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lookupTimeout)
	defer cancel()
	addresses, err := p.lookup(ctx, "ip", host)
	if private, ok := p.last.Load(host); err != nil && ok {
		return private == true // One failed lookup must not send a private server's data to the proxy.
	}
	private := slices.ContainsFunc(addresses, func(a netip.Addr) bool {
		return a.IsPrivate() || netip.MustParsePrefix("100.64.0.0/10").Contains(a.Unmap())
	})
	if p.known.Store(host, private); err == nil {
		p.last.Store(host, private)
	}
	time.AfterFunc(routeLifetime, func() { p.known.Delete(host) })
	return private
}

// checkTunnel names the proxy in an error. net/http would report only the status text, as if the store had sent it.
func checkTunnel(_ context.Context, proxy *url.URL, request *http.Request, response *http.Response) error {
	err := fmt.Errorf("the proxy %s answers %q for %s", proxy.Host, response.Status, request.Host)
	switch response.StatusCode {
	case http.StatusOK:
		return nil
	case http.StatusProxyAuthRequired, http.StatusForbidden:
		return refusedByProxy(err)
	}
	return err
}

func refusedByProxy(err error) error {
	return misconfigured("%w; correct the proxy's user and password, allow the host in it, or set %s in the Secret to %s",
		err, keyProxy, noProxy)
}

// classifyTLS marks the errors of a handshake that a retry cannot fix.
func classifyTLS(err error, secretName, endpointKey string) error {
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return misconfigured("the server's certificate is not trusted; check %s and %s in the %s: %w",
			keyCA, endpointKey, secretName, err)
	}
	header, _ := errors.AsType[tls.RecordHeaderError](err)
	if errors.Is(err, http.ErrSchemeMismatch) || string(header.RecordHeader[:]) == "HTTP/" {
		return misconfigured("the server does not use TLS; correct %s in the %s: %w", endpointKey, secretName, err)
	}
	return err
}
