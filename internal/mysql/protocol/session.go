// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bufio"
	"context"
	"io"
	"net"
	"sync"
)

// Resume continues a session that another process has logged in to and passes on.
func Resume(socket net.Conn) *Conn {
	c := &Conn{raw: &batchReader{socket: socket}}
	c.transport = bufferedConn{Conn: timedConn{socket}, in: bufio.NewReaderSize(c.raw, socketBuffer)}
	return c
}

// Splice passes the session on until either side closes it, and then closes both.
func (c *Conn) Splice(other net.Conn) {
	c.raw.unlimited = true
	var group sync.WaitGroup
	for _, ends := range [][2]net.Conn{{c.transport, other}, {other, c.transport}} {
		group.Go(func() {
			_, _ = io.Copy(ends[0], ends[1]) // the two ends notice a failure
			c.Close()
			_ = other.Close() // it may be closed already
		})
	}
	group.Wait()
}

// Login logs a client in. The context limits only that.
func (s Server) Login(ctx context.Context, socket net.Conn) (*Conn, error) {
	c := &Conn{raw: &batchReader{socket: socket}, transport: timedConn{socket}}
	defer context.AfterFunc(ctx, c.Close)()
	if err := s.startTLS(ctx, c); err != nil {
		return nil, err
	}
	return c, s.login(c)
}
