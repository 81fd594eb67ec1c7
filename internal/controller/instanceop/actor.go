// SPDX-License-Identifier: Apache-2.0

package instanceop

import (
	"context"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// ShortOrderTimeout is the timeout for an order to an instance that is unlikely to answer, or that has not answered
// although another instance has. Without it, each step of a failover would wait for that instance. An instance still
// stores an order that arrives after the timeout.
const ShortOrderTimeout = time.Second / 2

// Sender reaches the instance managers.
type Sender interface {
	// Send sends one order (a wire.*Order message) and returns a refusal as a gRPC status.
	Send(ctx context.Context, key instances.Key, order any) error
}

// Actor acts on the instances of one cluster during one reconcile.
type Actor struct {
	// Client reads from the cache, and Uncached from the API server.
	Client    *kube.Client
	Uncached  client.Reader
	Instances Sender
	State     *clusterstate.State
	// Events collects the events, which the caller publishes.
	Events *[]events.Event
}

func (a Actor) record(event events.Event) { *a.Events = append(*a.Events, event) }

// Send sends one order. The timeout is shorter while the primary is changing, because the next reconcile may be able to
// proceed without this instance. With a long timeout, an order to a primary that has just failed would delay the
// failover.
func (a Actor) Send(ctx context.Context, instance string, message any) error {
	timeout := clusterstate.HeartbeatTimeout
	if a.State.IsStalled(instance) || a.State.ChangesPrimary() {
		timeout = ShortOrderTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return a.Instances.Send(ctx, a.State.Key(instance), message)
}
