// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/controller/instanceop"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

var errNoKey = errors.New("the replication key is not available, so member passwords cannot be derived")

// act executes the decision: it either stores a new HA state or sends the orders that follow from the stored state. It
// never does both, because the next leader could contradict an order whose state was not stored.
func (r *Reconciler) act(ctx context.Context, s *scope) kube.Outcome {
	d := s.found.decision
	log := logr.FromContextOrDiscard(ctx)
	log.V(1).Info("Decided", naming.LogReason, d.Reason, naming.LogFacts, d.Because, "orders", len(d.Orders), "stores", d.Persist != nil)
	if err := planner.Check(s.view, d); err != nil {
		// This is an operator bug. The only safe response is to do nothing and report it. Retry, because no other event would
		// trigger a reconcile while the primary is down.
		s.found.failed = append(s.found.failed, fmt.Sprintf("decision %s violates an invariant: %v", d.Reason, err))
		return kube.Retry(fmt.Errorf("check decision %s: %w", d.Reason, err))
	}
	var out kube.Outcome
	switch {
	case d.Persist != nil:
		// Retry soon: clients may be blocked until the state is stored, and no instance will send a new snapshot meanwhile.
		if out = r.persist(ctx, s); out.Err() != nil {
			out = out.Merge(kube.Wait(kube.OrderRetryInterval, mysqlv1.Reason(d.Reason)))
		}
	case len(d.Orders) > 0:
		out = r.order(ctx, s)
	}
	if d.Wait > 0 {
		out = out.Merge(kube.Wait(d.Wait, mysqlv1.Reason(d.Reason)))
	}
	return out
}

// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlclusters/status,verbs=patch;update

// persist stores the HA state of the decision.
func (r *Reconciler) persist(ctx context.Context, s *scope) kube.Outcome {
	d := s.found.decision
	before, change := s.ha(), requestedChange(s)
	// In a switchover, only the step that opens the new primary removes replicas that have no fault.
	change.Switchover = change.Switchover && d.Reason == planner.ReasonOpening
	stored, err := kube.UpdateHA(ctx, r.Client, r.Uncached, s.cluster, kube.Decided{
		HA: convert.HAFromPlanner(*d.Persist), Entry: journalEntry(s.view, d), ResetSite: outdatesSite(s.cluster, d),
	})
	if err != nil {
		return kube.Retry(err)
	}
	logr.FromContextOrDiscard(ctx).Info("Stored decision",
		naming.LogReason, d.Reason, naming.LogFacts, d.Because,
		naming.LogEpoch, stored.Epoch, naming.LogRevision, stored.Revision, naming.LogPrimary, stored.Primary)
	s.cluster, s.storedAt = r.haCache.note(s.cluster, stored, s.now), s.now
	r.Metrics.Decided(string(d.Reason))
	if before.Primary != "" && before.Primary != stored.Primary {
		r.Metrics.PrimaryChanged(metrics.Cluster{Namespace: s.cluster.Namespace, Name: s.cluster.Name})
	}
	s.found.events = append(s.found.events, switchoverEvents(before, d)...)
	s.found.events = append(s.found.events, haEvents(before, *stored, d.Because, change.Affects)...)
	s.found.events = append(s.found.events, answerEvents(before, *stored, s.view.Request, d.Because)...)
	return kube.Done()
}

// order sends the orders concurrently and returns when all have been answered or have timed out. An instance that does
// not answer, such as one whose container just exited, must not delay the others.
func (r *Reconciler) order(ctx context.Context, s *scope) kube.Outcome {
	orders := s.found.decision.Orders
	messages, results := make([]any, len(orders)), make([]error, len(orders))
	for i, o := range orders {
		message, err := buildOrder(s, o)
		if err != nil {
			return kube.Retry(fmt.Errorf("build order %s for %s: %w", o.Kind, o.Instance, err))
		}
		messages[i] = message
	}
	var group sync.WaitGroup
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answered := sync.OnceFunc(func() { time.AfterFunc(instanceop.ShortOrderTimeout, cancel) })
	for i, o := range orders {
		group.Go(func() {
			if results[i] = r.actor(s).Send(ctx, o.Instance, messages[i]); results[i] == nil {
				answered()
			}
		})
	}
	group.Wait()
	if slices.Contains(results, nil) {
		r.Metrics.Decided(string(s.found.decision.Reason))
	}
	out := kube.Done()
	for i, err := range results {
		out = out.Merge(r.recordOrderResult(ctx, s, orders[i], err))
	}
	return out
}

// recordOrderResult records the reply to an order. A refusal is not an operator error: the instance has newer
// information, which its next snapshot reports. An order that did not arrive is retried.
func (r *Reconciler) recordOrderResult(ctx context.Context, s *scope, o planner.Order, err error) kube.Outcome {
	r.Metrics.Ordered(string(o.Kind), err)
	log := logr.FromContextOrDiscard(ctx).WithValues(naming.LogInstance, o.Instance, naming.LogKind, o.Kind)
	if err == nil {
		log.Info("Sent command", naming.LogReason, s.found.decision.Reason, naming.LogEpoch, s.ha().Epoch, naming.LogRevision, s.ha().Revision)
		return kube.Done()
	}
	log.Info("Command failed", naming.LogReason, err.Error())
	if code := status.Code(err); code == codes.FailedPrecondition || code == codes.Aborted {
		event := events.OrderRefused
		if isRefusalExpected(s, o) {
			event = events.OrderPostponed
		}
		s.found.events = append(s.found.events, event(o.Instance, string(o.Kind), errors.New(status.Convert(err).Message())))
	}
	return kube.Wait(kube.OrderRetryInterval, mysqlv1.Reason(s.found.decision.Reason))
}

// isRefusalExpected reports whether an instance has a harmless reason to reject an order for now. One whose new data is
// complete accepts a role only after it has deleted the data that a restore replaced.
func isRefusalExpected(s *scope, o planner.Order) bool {
	state := s.observations[o.Instance].Snapshot.GetState()
	provisioning := state == wire.State_STATE_INITIALIZING || state == wire.State_STATE_CLONING
	return o.Kind == planner.OrderSetRole && provisioning || requestedChange(s).Affects(o.Instance)
}

// buildOrder builds the wire message for an order. Its header is the stored state that the decision was based on.
func buildOrder(s *scope, o planner.Order) (any, error) {
	ha := s.ha()
	header := &wire.Order{ClusterUid: ha.ClusterUID, Epoch: ha.Epoch, Revision: ha.Revision, Primary: ha.Primary, Following: ha.Following, SiteGroup: site.Group(s.cluster), Addresses: s.state().Addresses()}
	switch o.Kind {
	case planner.OrderInitialize:
		return initializeOrder(s.cluster, header, o)
	case planner.OrderClone:
		return &wire.CloneOrder{
			Order: header, Donor: o.Donor, DonorHost: s.state().Host(o.Donor), DonorPort: naming.PortMySQL, Reprovision: o.Reprovision,
			Discarded: ha.Discarded,
		}, nil
	case planner.OrderSetRole:
		return buildRole(s, header, o)
	case planner.OrderRewind:
		return &wire.RewindOrder{Order: header, Discard: o.Discard.String()}, nil
	case planner.OrderUnblock:
		return &wire.UnblockOrder{}, nil
	}
	return nil, fmt.Errorf("unknown kind %q", o.Kind)
}

func buildRole(s *scope, header *wire.Order, o planner.Order) (*wire.RoleOrder, error) {
	order := &wire.RoleOrder{
		Order:     header,
		InSync:    fromMembers(o.InSync, nil),
		MinInSync: int32(o.MinInSync), //nolint:gosec // at most 9
	}
	switch o.Role {
	case planner.RolePrimary:
		if len(s.replicationKey) == 0 {
			return nil, errNoKey
		}
		order.Role = wire.Role_ROLE_PRIMARY
		order.Members = fromMembers(o.Members, s.replicationKey)
		order.WaitFor = int32(o.WaitFor) //nolint:gosec // the list, and one more for each newcomer of an unfinished shrink
		order.Open, order.Drain = o.Open, o.Drain
		if o.Drain {
			order.Successor = s.ha().Target
		}
		if o.Open && header.GetFollowing() {
			host := naming.ServiceHost(s.cluster.Namespace, feedService(s.cluster))
			order.Open, order.Feed = false, net.JoinHostPort(host, strconv.Itoa(naming.PortMySQL))
		}
		order.Replaces = fromMembers(o.Replaces, nil)
		order.ReplacesWaitFor = int32(o.ReplacesWaitFor) //nolint:gosec // the list, and one more for each newcomer of an unfinished shrink
	case planner.RoleReplica:
		order.Role = wire.Role_ROLE_REPLICA
		if o.Source == "" {
			return order, nil
		}
		order.Source = o.Source
		order.SourceHost, order.SourcePort = s.state().Host(o.Source), naming.PortMySQL
		order.Acking = o.Acking
		return order, addReplicaPassword(s, o, order)
	case planner.RoleFenced:
		order.Role = wire.Role_ROLE_FENCED
	case planner.RoleNone:
		return nil, errors.New("the command has no role")
	}
	return order, nil
}

// addReplicaPassword adds the password of an acknowledging replica's current incarnation. A replica that is catching up
// reads its password from a Secret instead.
func addReplicaPassword(s *scope, o planner.Order, order *wire.RoleOrder) error {
	if !o.Acking {
		return nil
	}
	if len(s.replicationKey) == 0 {
		return errNoKey
	}
	for _, i := range s.view.Instances {
		report, known := i.Report.Get()
		marker, marked := report.Marker.Get()
		if i.Name == o.Instance && known && marked {
			order.Password = memberPassword(s.replicationKey, planner.Member{Name: i.Name, Incarnation: marker.Incarnation})
			return nil
		}
	}
	return fmt.Errorf("the incarnation of %s is unknown", o.Instance)
}

func fromMembers(list []planner.Member, key []byte) []*wire.Member {
	out := make([]*wire.Member, 0, len(list))
	for _, m := range list {
		member := &wire.Member{Name: m.Name, Incarnation: m.Incarnation}
		if key != nil {
			member.Password = memberPassword(key, m)
		}
		out = append(out, member)
	}
	return out
}

// memberPassword derives the password of one incarnation of an instance. An earlier incarnation with the same name
// therefore cannot log in and acknowledge writes that it will not keep (HA rule F4). The password has 192 bits in 32
// characters, the maximum that CHANGE REPLICATION SOURCE accepts.
func memberPassword(key []byte, m planner.Member) string {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(m.Name + "/" + m.Incarnation))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:24])
}
