// SPDX-License-Identifier: Apache-2.0

package consumers

import (
	"context"
	"errors"
	"io"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/mysql/relay"
)

// passDump passes on the events of a dump. Nothing that the client sends after its command reaches mysqld.
func passDump(ctx context.Context, d relay.Dump) error {
	p, _ := d.Instance.(*primary)
	if err := refuseSemiSync(d); err != nil {
		return err
	} else if err := p.refuseDiscarded(ctx, d); err != nil {
		return err
	} else if err := d.Begin(); err != nil {
		return err
	}
	d.Server.FlushBeforeWaiting(d.Client)
	for {
		isEvent, err := p.passPacket(ctx, d)
		if err != nil {
			return err
		} else if !isEvent {
			return errors.Join(d.Client.Flush(), io.EOF)
		}
	}
}

// passPacket waits before an event that begins a transaction. A packet that is no event ends the dump.
func (p *primary) passPacket(ctx context.Context, d relay.Dump) (isEvent bool, _ error) {
	_, err := d.Server.Next()
	if err != nil {
		return false, err
	}
	head, err := d.Server.Head(protocol.HeadSize)
	if err != nil {
		return false, err
	} else if len(head) == 0 || head[0] != protocol.ReplyOK {
		return false, d.Server.Pass(d.Client, nil, nil)
	}
	id, begins, err := binlog.Begins(head[1:])
	if err == nil && begins && !p.hasExecuted(id) {
		if err = d.Client.Flush(); err == nil {
			err = p.await(ctx, id)
		}
	}
	if err != nil {
		return false, err
	}
	return true, d.Server.Pass(d.Client, nil, nil)
}
