// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task/call"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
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
	// The work outlasts a caller that leaves, so that no fence is still on its way when the next request begins.
	server := call.NewServer(func(r control.Request) control.Report { return a.handle(ctx, r) })
	a.tasks.Go(func() {
		_ = server.Serve(tls.NewListener(listener, source.ServerTLS(*a.Task.Cluster, naming.IdentityOperator)))
	}) // until Close
	for backoff.Sleep(ctx, time.Second) {
		if now, err := outside.ReadCredentials(a.Task); err == nil && now != a.credentials {
			return errors.Join(errCredentialsChanged, server.Close())
		}
	}
	return server.Close()
}
