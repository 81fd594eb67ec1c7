// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// faultyHealth is an additional service that panics on request.
type faultyHealth struct {
	grpc_health_v1.UnimplementedHealthServer
}

func (faultyHealth) Check(_ context.Context, req *grpc_health_v1.HealthCheckRequest) (*grpc_health_v1.HealthCheckResponse, error) {
	if req.GetService() == "panic" {
		panic("in a unary handler")
	}
	return &grpc_health_v1.HealthCheckResponse{}, nil
}

func (faultyHealth) Watch(*grpc_health_v1.HealthCheckRequest, grpc_health_v1.Health_WatchServer) error {
	panic("in a stream handler")
}

// serveWith starts a server with an additional service and returns a function that connects to it in a given role.
func serveWith(t *testing.T, extra Service) (dial func(role string) *grpc.ClientConn) {
	t.Helper()
	ca, err := pki.NewCA(time.Now())
	if err != nil {
		t.Fatal(err)
	}
	issue := func(id pki.Identity) *pki.Store {
		pair, err := ca.Issue(pki.Request{Identity: id}, time.Now())
		store := &pki.Store{}
		if err = errors.Join(err, store.Set(pair, ca.CertPEM())); err != nil {
			t.Fatal(err)
		}
		return store
	}
	self := pki.Identity{Namespace: "ns", Cluster: "db", Role: naming.IdentityInstance, Instance: "db-0"}
	s := New(Config{
		Namespace: "ns", Cluster: "db", TLS: pki.ServerTLS(issue(self), pki.AcceptCluster("ns", "db"), time.Now),
		Hub: NewHub(&wire.Snapshot{}), Services: []Service{extra},
	})
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	wg.Go(func() { _ = s.Serve(listener) })
	t.Cleanup(func() { s.Stop(); wg.Wait() })
	return func(role string) *grpc.ClientConn {
		config := pki.ClientTLS(issue(pki.Identity{Namespace: "ns", Cluster: "db", Role: role}), pki.AcceptOnly(self), time.Now)
		conn, err := grpc.NewClient("passthrough:///"+listener.Addr().String(), grpc.WithTransportCredentials(credentials.NewTLS(config)))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })
		return conn
	}
}

func wantCode(t *testing.T, what string, err error, want codes.Code) {
	t.Helper()
	if status.Code(err) != want {
		t.Errorf("%s: got %v, want %s", what, err, want)
	}
}

func TestServiceAdmitsOnlyItsListedCallers(t *testing.T) {
	backup := []string{naming.IdentityBackup}
	dial := serveWith(t, Service{
		Desc: &grpc_health_v1.Health_ServiceDesc, Impl: faultyHealth{},
		Callers: map[string][]string{"Check": backup, wire.Instance_SetRole_FullMethodName: backup},
	})
	listed, other := dial(naming.IdentityBackup), dial(naming.IdentityOperator)
	_, err := grpc_health_v1.NewHealthClient(listed).Check(t.Context(), nil)
	wantCode(t, "listed caller", err, codes.OK)
	_, err = grpc_health_v1.NewHealthClient(other).Check(t.Context(), nil)
	wantCode(t, "other caller", err, codes.PermissionDenied)
	_, err = grpc_health_v1.NewHealthClient(listed).List(t.Context(), nil)
	wantCode(t, "method without callers", err, codes.PermissionDenied)
	_, err = wire.NewInstanceClient(listed).SetRole(t.Context(), nil)
	wantCode(t, "method of the Instance service", err, codes.PermissionDenied)
}

func TestServicePanicFailsOnlyTheCall(t *testing.T) {
	operator := []string{naming.IdentityOperator}
	dial := serveWith(t, Service{
		Desc: &grpc_health_v1.Health_ServiceDesc, Impl: faultyHealth{}, Callers: map[string][]string{"Check": operator, "Watch": operator},
	})
	client := grpc_health_v1.NewHealthClient(dial(naming.IdentityOperator))
	_, err := client.Check(t.Context(), &grpc_health_v1.HealthCheckRequest{Service: "panic"})
	wantCode(t, "unary handler", err, codes.Internal)
	stream, err := client.Watch(t.Context(), nil)
	if err == nil {
		_, err = stream.Recv()
	}
	wantCode(t, "stream handler", err, codes.Internal)
	_, err = client.Check(t.Context(), nil)
	wantCode(t, "next call", err, codes.OK)
}

// collectFunc is a collector without descriptions.
type collectFunc func(chan<- prometheus.Metric)

func (collectFunc) Describe(chan<- *prometheus.Desc)       {}
func (f collectFunc) Collect(out chan<- prometheus.Metric) { f(out) }

// Alerts depend on the manager's own metrics, so a faulty collector must not fail the scrape.
func TestMetricsSurviveFaultyCollectors(t *testing.T) {
	handler := Metrics(NewHub(&wire.Snapshot{}), func() Usage { return Usage{} }, logr.Discard(),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "extra_value", Help: "A test value."}, func() float64 { return 7 }),
		collectFunc(func(chan<- prometheus.Metric) { panic("in a collector") }),
		collectFunc(func(out chan<- prometheus.Metric) {
			out <- prometheus.NewInvalidMetric(prometheus.NewDesc("broken", "A failing metric.", nil, nil), errors.New("query failed"))
		}),
	)
	response := httptest.NewRecorder()
	handler.ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, PathMetrics, nil))
	for _, want := range []string{"\nextra_value 7\n", "\nmysql_instance_up 0\n"} {
		if response.Code != http.StatusOK || !strings.Contains(response.Body.String(), want) {
			t.Errorf("status %d, want 200 and %q in:\n%s", response.Code, want, response.Body)
		}
	}
}
