// SPDX-License-Identifier: Apache-2.0

package supply

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// ErrEnded follows the last file of a Delivery.
var ErrEnded = errors.New("its binlogs have ended early")

// Delivery is a supplier's series of binlog files.
type Delivery struct {
	Span
	// Close may be called at any time, and more than once.
	Close context.CancelFunc

	in    wire.Supply_DeliverServer
	ended context.Context //nolint:containedctx // it is that of the call, which another goroutine serves
	// last has the data that is not read yet.
	last *wire.Delivery
}

// begin closes the Delivery after an error.
func (d *Delivery) begin() error {
	err := errors.Join(failureOf(d.last), d.Lacked.UnmarshalText([]byte(d.last.GetLacked())), d.End.UnmarshalText([]byte(d.last.GetEnd())))
	if err != nil {
		d.Close()
	}
	return err
}

func failureOf(message *wire.Delivery) error {
	if text := message.GetError(); text != "" {
		return errors.New(text)
	}
	return nil
}

// Has returns the part of a set that the files have.
func (d *Delivery) Has(set gtid.Set) gtid.Set { return set.Intersect(d.End.Subtract(d.Lacked)) }

// Read returns io.EOF at the end of a file, until NextFile is called.
func (d *Delivery) Read(p []byte) (int, error) {
	for len(d.last.GetData()) == 0 {
		if d.last.GetEndsFile() {
			return 0, io.EOF
		} else if err := d.receive(); err != nil {
			return 0, err
		}
	}
	n := copy(p, d.last.GetData())
	d.last.Data = d.last.GetData()[n:]
	return n, nil
}

// NextFile must follow io.EOF.
func (d *Delivery) NextFile() { d.last = nil }

func (d *Delivery) receive() (err error) {
	timer := time.AfterFunc(chunkTimeout, d.Close)
	d.last, err = d.in.Recv()
	switch {
	case !timer.Stop():
		return errSilent
	case errors.Is(err, io.EOF):
		return ErrEnded
	case err != nil:
		return err
	}
	return failureOf(d.last)
}
