// SPDX-License-Identifier: Apache-2.0

package flaky

import (
	"context"
	"io"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
)

// Proxy forwards a port of 127.0.0.1 to a server.
type Proxy struct {
	Port int
	// Sent counts the bytes from the server, and Drops the faults.
	Sent, Drops atomic.Int64

	fault   atomic.Pointer[fault]
	clients sync.Map
}

type fault struct {
	at  int64
	all bool
}

// Start forwards until the test ends.
func Start(t *testing.T, server string) *Proxy {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	p := &Proxy{Port: int(netip.MustParseAddrPort(listener.Addr().String()).Port())}
	t.Cleanup(func() {
		_ = listener.Close()
		p.DropAll()
	})
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go p.forward(t.Context(), client, server)
		}
	}()
	return p
}

// DropOneAfter drops a connection with a large transfer, once the server has sent that many more bytes.
func (p *Proxy) DropOneAfter(bytes int64) { p.fault.Store(&fault{at: p.Sent.Load() + bytes}) }

// DropAllAfter is DropOneAfter for all connections.
func (p *Proxy) DropAllAfter(bytes int64) {
	p.fault.Store(&fault{at: p.Sent.Load() + bytes, all: true})
}

// DropAll drops all connections now.
func (p *Proxy) DropAll() {
	var open []io.Closer // without the list, a client that reconnects at once could be dropped twice
	for client := range p.clients.Range {
		if conn, ok := client.(io.Closer); ok {
			open = append(open, conn)
		}
	}
	for _, conn := range open {
		_ = conn.Close()
	}
}

func (p *Proxy) forward(ctx context.Context, client net.Conn, address string) {
	p.clients.Store(client, true)
	defer p.clients.Delete(client)
	defer func() { _ = client.Close() }()
	server, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(server, client)
		_ = server.Close()
	}()
	_, _ = io.Copy(&meter{proxy: p, to: client}, server)
}

type meter struct {
	proxy *Proxy
	to    io.Writer
	sent  int
}

func (m *meter) Write(data []byte) (int, error) {
	const large = 1 << 20
	p := m.proxy
	m.sent += len(data)
	sent, f := p.Sent.Add(int64(len(data))), p.fault.Load()
	if f == nil || sent < f.at || m.sent < large || !p.fault.CompareAndSwap(f, nil) {
		return m.to.Write(data)
	}
	if p.Drops.Add(1); f.all {
		p.DropAll()
	}
	return 0, net.ErrClosed
}
