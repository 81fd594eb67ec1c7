// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/source"
	"github.com/keelson-dev/mysql-operator/internal/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// errCredentialsChanged ends Run, so that the container restarts with the new content of a Secret.
var errCredentialsChanged = errors.New("the source's credentials have changed")

// Run answers the operator on a listener until the context ends.
func (a *Agent) Run(ctx context.Context, listener net.Listener) (err error) {
	if a.credentials, err = outside.ReadCredentials(a.Task); err != nil {
		return err
	}
	defer a.close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	mux := http.NewServeMux()
	mux.HandleFunc("POST "+control.Path, func(w http.ResponseWriter, r *http.Request) {
		var request control.Request
		if err := json.NewDecoder(io.LimitReader(r.Body, control.MaxMessage)).Decode(&request); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		// The work outlasts a caller that leaves, so that no fence is still on its way when the next request begins.
		_ = json.NewEncoder(w).Encode(a.handle(ctx, request)) // the operator asks again
	})
	server := &http.Server{Handler: mux, ReadHeaderTimeout: control.WorkTimeout, ErrorLog: log.New(io.Discard, "", 0)}
	a.tasks.Go(func() { _ = server.Serve(tls.NewListener(listener, a.serverTLS(naming.IdentityOperator))) }) // until Close
	for sleep(ctx, time.Second) {
		if now, err := outside.ReadCredentials(a.Task); err == nil && now != a.credentials {
			return errors.Join(errCredentialsChanged, server.Close())
		}
	}
	return server.Close()
}

// serverTLS admits one role of the cluster.
func (a *Agent) serverTLS(role string) *tls.Config {
	c := a.Task.Cluster
	return pki.ServerTLS(source.Certificates(c.CredentialsDir), func(peer pki.Identity) error {
		if peer.Role != role {
			return fmt.Errorf("%w: %s may not use this port", pki.ErrIdentity, peer)
		}
		return pki.AcceptCluster(c.Namespace, c.Name)(peer)
	}, time.Now)
}

// sleep reports whether the context is still active.
func sleep(ctx context.Context, delay time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(delay):
	}
	return ctx.Err() == nil
}
