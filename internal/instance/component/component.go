// SPDX-License-Identifier: Apache-2.0

package component

import (
	"context"
	"crypto/tls"
	"database/sql"
	"fmt"
	"net/http"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"

	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// Component is a background task of the instance manager.
type Component interface {
	// Run works until ctx is canceled, which happens after mysqld has stopped. If Run returns an error or panics, it is
	// called again after a backoff; if it returns nil, it is not. A panic in a goroutine that Run starts cannot be
	// recovered and would terminate the manager and mysqld, so the component must recover there itself.
	//
	// Run starts with the manager, whatever the state of the instance. Use Env.Latest to find out whether mysqld is
	// running and which role it has.
	Run(ctx context.Context, env Env) error
}

// Env is what the manager provides to one call of Component.Run.
type Env struct {
	// Latest returns the current snapshot, which must not be modified, and a channel that is closed when a newer one
	// exists.
	Latest func() (*wire.Snapshot, <-chan struct{})
	// OpenDB returns a pool of at most maxConns connections to the local mysqld. It does not connect yet, and the pool
	// survives restarts of mysqld and password changes. Give every query a deadline.
	//
	// It uses the manager's account, which is the only one that can log in through the socket; the others require a
	// client certificate.
	//
	// The pool is closed when Run returns. Until then maxConns counts against MaxConnections, so open it once.
	OpenDB func(maxConns int) (*sql.DB, error)
	// Ask returns the marker and the GTID sets of another instance of the cluster. It takes at most two seconds.
	Ask func(ctx context.Context, instance string) (*wire.AskReply, error)
	// Peer returns a connection to another instance of the cluster, for the services of its components.
	Peer func(instance string) (*grpc.ClientConn, error)
	// Addresses returns the pod IPs that the operator has named.
	Addresses func() []string
	// UserCertificate returns the certificate and key from spec.tls.secretRef while mysqld presents them.
	UserCertificate func() []byte
	// Certificate returns that certificate, or else the instance's own.
	Certificate func() (*tls.Certificate, error)
	// Report changes what the components add to the following snapshots.
	Report func(change func(*server.Reports))
	// Log is named after the component.
	Log logr.Logger
}

// Registration describes a component and what it serves on the manager's ports.
type Registration struct {
	// Name identifies the component in the log.
	Name      string
	Component Component
	// Services are added to the manager's gRPC server. They can be called while Run is not running.
	Services []server.Service
	// Collectors are added to the metrics endpoint. A scrape waits for all of them, so each must answer within a second
	// whatever mysqld does.
	Collectors []prometheus.Collector
	// Endpoints are added to the probe port, by path. They are not authenticated, so nothing that protects data may depend
	// on their requests.
	Endpoints map[string]http.Handler
}

// Set is the list of components of one manager.
type Set []Registration

// Services returns the gRPC services of all components.
func (s Set) Services() (all []server.Service) {
	for _, r := range s {
		all = append(all, r.Services...)
	}
	return all
}

// Collectors returns the metric collectors of all components.
func (s Set) Collectors() (all []prometheus.Collector) {
	for _, r := range s {
		all = append(all, r.Collectors...)
	}
	return all
}

// LastError keeps a component from logging the same error in every pass. The zero value is ready to use.
type LastError struct{ text string }

// IsNew records the result of a pass, and reports whether it is an error that the previous pass did not have.
func (l *LastError) IsNew(err error) bool {
	before := l.text
	l.text = fmt.Sprint(err)
	return err != nil && l.text != before
}
