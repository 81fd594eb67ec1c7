// SPDX-License-Identifier: Apache-2.0

package supply

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"

	"google.golang.org/grpc"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const chunkSize = 256 << 10

var errMoved = errors.New("it no longer has the next transactions")

// Supplier has binlogs. Its functions are called concurrently.
type Supplier struct {
	Name string
	Span func(context.Context) (Span, error)
	// Read passes the files that follow a GTID set to consume, in order. They may have other transactions, and end early.
	Read func(ctx context.Context, after gtid.Set, consume func(io.Reader) error) error
	// Positions, unless it is nil, gets what the primary passes to Broker.Publish.
	Positions func([]byte)
}

// Offer answers the demands of a primary until the connection or the context ends.
func (s Supplier) Offer(ctx context.Context, primary grpc.ClientConnInterface) error {
	var deliveries sync.WaitGroup
	defer deliveries.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	client := wire.NewSupplyClient(primary)
	demands, err := client.Offer(ctx, &wire.OfferRequest{Supplier: s.Name})
	for err == nil {
		var demand *wire.Demand
		if demand, err = demands.Recv(); demand.GetId() != 0 {
			deliveries.Go(func() { s.deliver(ctx, client, demand) })
		} else if err == nil && s.Positions != nil {
			s.Positions(demand.GetPositions())
		}
	}
	return fmt.Errorf("offer binlogs to the primary: %w", err)
}

// deliver leaves its errors to the primary, which tells the consumer.
func (s Supplier) deliver(ctx context.Context, client wire.SupplyClient, demand *wire.Demand) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	out, err := client.Deliver(ctx)
	if err != nil {
		return
	}
	if err := s.send(ctx, out, demand); err != nil {
		_ = out.Send(&wire.Delivery{Demand: demand.GetId(), Error: err.Error()}) // the primary may have ended the call
	}
	_, _ = out.CloseAndRecv() // it waits until the primary has read enough
}

func (s Supplier) send(ctx context.Context, out wire.Supply_DeliverClient, demand *wire.Demand) (err error) {
	defer func() {
		if r := recover(); r != nil { // it would stop mysqld too
			err = fmt.Errorf("panic: %v", r)
		}
	}()
	asking, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	span, err := s.Span(asking)
	wanted, invalid := gtid.Parse(demand.GetWanted())
	if err := errors.Join(err, invalid); err != nil {
		return err
	} else if err := out.Send(&wire.Delivery{Demand: demand.GetId(), Lacked: span.Lacked.String(), End: span.End.String()}); err != nil || wanted.IsEmpty() {
		return err
	} else if !span.begins(s.Name, wanted) {
		return errMoved
	}
	return s.Read(ctx, span.End.Subtract(wanted), func(file io.Reader) error { return sendFile(out, file) })
}

func sendFile(out wire.Supply_DeliverClient, file io.Reader) error {
	for {
		data, err := io.ReadAll(io.LimitReader(file, chunkSize))
		if err == nil {
			err = out.Send(&wire.Delivery{Data: data, EndsFile: len(data) < chunkSize})
		}
		if err != nil || len(data) < chunkSize {
			return err
		}
	}
}
