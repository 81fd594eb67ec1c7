// SPDX-License-Identifier: Apache-2.0

package supply

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const (
	// answerTimeout allows for listing a large archive.
	answerTimeout = 20 * time.Second
	// chunkTimeout allows for the retries of an object store.
	chunkTimeout = time.Minute
)

// Errors of a supplier.
var (
	ErrAbsent = errors.New("it is not connected")
	errSilent = errors.New("it does not answer")
)

// Broker is the primary's side. The zero value is ready to use.
type Broker struct {
	wire.UnimplementedSupplyServer

	mu        sync.Mutex
	offers    map[string]*offer
	positions []byte
	// awaited are the demands without an answer, by ID.
	awaited map[uint64]chan *Delivery
	lastID  uint64
}

type offer struct {
	demands   chan *wire.Demand
	published chan struct{}
	ended     <-chan struct{}
}

// Offer implements wire.SupplyServer.
func (b *Broker) Offer(request *wire.OfferRequest, out wire.Supply_OfferServer) error {
	o := &offer{demands: make(chan *wire.Demand), published: make(chan struct{}, 1), ended: out.Context().Done()}
	o.published <- struct{}{}
	b.locked(func() { b.offers[request.GetSupplier()] = o })
	defer b.locked(func() { maps.DeleteFunc(b.offers, func(_ string, other *offer) bool { return other == o }) })
	for {
		demand := &wire.Demand{}
		select {
		case <-o.ended:
			return nil
		case demand = <-o.demands:
		case <-o.published:
			if b.locked(func() { demand.Positions = b.positions }); demand.Positions == nil {
				continue
			}
		}
		if err := out.Send(demand); err != nil {
			return err
		}
	}
}

func (b *Broker) locked(work func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.offers == nil {
		b.offers, b.awaited = map[string]*offer{}, map[uint64]chan *Delivery{}
	}
	work()
}

// Publish sends the consumers' positions to the suppliers, including later ones. Nil ends that.
func (b *Broker) Publish(positions []byte) {
	b.locked(func() {
		b.positions = positions
		for _, o := range b.offers {
			select {
			case o.published <- struct{}{}:
			default:
			}
		}
	})
}

// Suppliers returns the names of those that are connected.
func (b *Broker) Suppliers() (names []string) {
	b.locked(func() { names = slices.Collect(maps.Keys(b.offers)) })
	return names
}

// Deliver implements wire.SupplyServer.
func (b *Broker) Deliver(in wire.Supply_DeliverServer) error {
	first, err := in.Recv()
	if err != nil {
		return err
	}
	var waiting chan *Delivery
	b.locked(func() { waiting = b.awaited[first.GetDemand()] })
	ctx, cancel := context.WithTimeout(in.Context(), answerTimeout)
	defer cancel()
	d := &Delivery{in: in, last: first}
	d.ended, d.Close = context.WithCancel(in.Context())
	defer d.Close()
	select {
	case waiting <- d:
		<-d.ended.Done()
	case <-ctx.Done():
	}
	return in.SendAndClose(&wire.DeliverReply{})
}

// Ask returns the spans of some suppliers, and for each of the others an error that names it.
func (b *Broker) Ask(ctx context.Context, names []string) (Spans, error) {
	spans, errs := Spans{}, make([]error, len(names))
	var asking sync.WaitGroup
	for i, name := range names {
		asking.Go(func() {
			var d *Delivery
			if d, errs[i] = b.demand(ctx, name, nil); d != nil {
				d.Close()
				b.locked(func() { spans[name] = d.Span })
			}
		})
	}
	asking.Wait()
	return spans, errors.Join(errs...)
}

// Open asks a supplier for transactions. The caller closes the Delivery.
func (b *Broker) Open(ctx context.Context, name string, wanted gtid.Set) (*Delivery, error) {
	d, err := b.demand(ctx, name, new(wanted.String()))
	if err == nil {
		stop := context.AfterFunc(ctx, d.Close)
		context.AfterFunc(d.ended, func() { stop() }) //nolint:contextcheck // that of the call
	}
	return d, err
}

func (b *Broker) demand(ctx context.Context, name string, wanted *string) (*Delivery, error) {
	var o *offer
	demand, answer := &wire.Demand{Wanted: wanted}, make(chan *Delivery)
	b.locked(func() {
		b.lastID++
		o, demand.Id, b.awaited[b.lastID] = b.offers[name], b.lastID, answer
	})
	defer b.locked(func() { delete(b.awaited, demand.GetId()) })
	d, err := o.exchange(ctx, demand, answer)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return d, nil
}

func (o *offer) exchange(ctx context.Context, demand *wire.Demand, answer <-chan *Delivery) (*Delivery, error) {
	if o == nil {
		return nil, ErrAbsent
	}
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	for demands := o.demands; ; {
		select {
		case demands <- demand:
			demands = nil
		case d := <-answer:
			return d, d.begin()
		case <-o.ended:
			return nil, ErrAbsent
		case <-ctx.Done():
			return nil, errSilent
		}
	}
}
