// SPDX-License-Identifier: Apache-2.0

package peers

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/url"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// peer is an instance that implements Ask.
type peer struct {
	wire.UnimplementedInstanceServer
}

func (peer) Ask(context.Context, *wire.AskRequest) (*wire.AskReply, error) {
	return &wire.AskReply{SourceUuid: "u"}, nil
}

func identity(instance string) pki.Identity {
	return pki.Identity{Namespace: "ns", Cluster: "db", Role: naming.IdentityInstance, Instance: instance}
}

func source(t *testing.T, ca pki.CA, instance string) *pki.Store {
	t.Helper()
	pair, err := ca.Issue(pki.Request{Identity: identity(instance)}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	s := &pki.Store{}
	if err := s.Set(pair, ca.CertPEM()); err != nil {
		t.Fatal(err)
	}
	return s
}

// The pod template or a mutating webhook may set the cluster's HTTP proxy in a container. That proxy cannot reach pods.
func TestClientIgnoresProxyEnvironment(t *testing.T) {
	ca, err := pki.NewCA(time.Now())
	if err != nil {
		t.Fatal(err)
	}
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer(grpc.Creds(credentials.NewTLS(pki.ServerTLS(source(t, ca, "db-1"), pki.AcceptCluster("ns", "db"), time.Now))))
	wire.RegisterInstanceServer(server, peer{})
	var wg sync.WaitGroup
	wg.Go(func() { _ = server.Serve(listener) })
	t.Cleanup(func() { server.Stop(); wg.Wait() })
	_, port, err := net.SplitHostPort(listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	address := net.JoinHostPort("0.0.0.0", port) // also loopback, but Go does not exempt this form from the proxy
	t.Setenv("HTTPS_PROXY", "http://127.0.0.1:1")
	request := &http.Request{URL: &url.URL{Scheme: "https", Host: address}}
	if proxy, err := http.ProxyFromEnvironment(request); proxy == nil || err != nil {
		t.Fatalf("the environment has no proxy for %s (%v), and this test proves nothing", address, err)
	}

	own := source(t, ca, "db-0")
	c := &Client{
		Self: "db-0", Address: func(string) string { return address },
		TLS: func(instance string) *tls.Config {
			return pki.ClientTLS(own, pki.AcceptOnly(identity(instance)), time.Now)
		},
	}
	t.Cleanup(func() { _ = c.Close() })
	if reply, err := c.AskRaw(t.Context(), "db-1"); err != nil || reply.GetSourceUuid() != "u" {
		t.Errorf("the peer answered %v, %v", reply, err)
	}
}
