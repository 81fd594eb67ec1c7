// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"io"
	"net"
	"sync"
)

// Relay gives the session to a client until either side closes it, and then closes both. The client's queries pass
// through rewrite. The client must not ask for TLS. It is not authenticated, so its socket must be private.
func (c *Conn) Relay(socket net.Conn, rewrite func(query string) string) {
	client := Resume(socket)
	client.raw.unlimited, c.raw.unlimited = true, true
	var replies sync.WaitGroup
	defer replies.Wait()
	defer client.Close()
	defer c.Close()
	if client.admit(c.version) != nil {
		return // the client reports it
	}
	replies.Go(func() {
		_, _ = io.Copy(client.transport, c.transport) // the client notices a failure
		client.Close()
	})
	for {
		request, err := client.readPacket()
		if err != nil {
			return
		}
		if request[0] == CommandQuery {
			request = append([]byte{CommandQuery}, rewrite(string(request[1:]))...)
		}
		if c.command(request) != nil {
			return
		}
	}
}

// admit accepts any login.
func (c *Conn) admit(version string) error {
	if err := c.writePacket(Server{Version: version}.greeting()); err != nil {
		return err
	}
	if _, err := c.readPacket(); err != nil {
		return err
	}
	return c.writePacket([]byte(okPacket))
}
