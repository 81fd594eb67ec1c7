// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"time"
)

// Relay is a TCP proxy on this machine that can delay what its clients send.
type Relay struct {
	// Address is on the network of the relay's target.
	Address netip.AddrPort
	target  string
	delay   atomic.Int64
}

// APIServer returns the host and port of the API server.
func (k *Kubernetes) APIServer() string { return strings.TrimPrefix(k.config.Host, "https://") }

// StartRelay forwards connections to target, which is a host and a port, until ctx is canceled.
func StartRelay(ctx context.Context, target string) (*Relay, error) {
	probe, err := new(net.Dialer).DialContext(ctx, "udp", target) // it sends nothing, so the target need not be up
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", target, err)
	}
	local, err := netip.ParseAddrPort(probe.LocalAddr().String())
	_ = probe.Close()
	if err != nil {
		return nil, fmt.Errorf("find the local address: %w", err)
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", netip.AddrPortFrom(local.Addr(), 0).String())
	if err != nil {
		return nil, fmt.Errorf("start relay: %w", err)
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	r := &Relay{Address: netip.MustParseAddrPort(listener.Addr().String()), target: target}
	go func() {
		for {
			near, err := listener.Accept()
			if err != nil {
				return
			}
			go r.forward(ctx, near)
		}
	}()
	return r, nil
}

// Delay sets how much later the target receives each byte. It does not limit the throughput.
func (r *Relay) Delay(d time.Duration) { r.delay.Store(int64(d)) }

// Flush waits until the target has received what the clients have sent so far.
func (r *Relay) Flush(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(time.Duration(r.delay.Load())):
		return nil
	}
}

// chunk is data with the time at which the target gets it.
type chunk struct {
	data []byte
	due  time.Time
}

func (r *Relay) forward(ctx context.Context, near net.Conn) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	context.AfterFunc(ctx, func() { _ = near.Close() })
	far, err := new(net.Dialer).DialContext(ctx, "tcp", r.target)
	if err != nil {
		return
	}
	context.AfterFunc(ctx, func() { _ = far.Close() })
	go func() {
		defer cancel()
		_, _ = io.Copy(near, far)
	}()
	for c := range r.receive(ctx, near) {
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Until(c.due)):
		}
		if _, err := far.Write(c.data); err != nil {
			return
		}
	}
}

// receive reads from a connection until it is closed.
func (r *Relay) receive(ctx context.Context, from net.Conn) <-chan chunk {
	const inFlight, size = 4096, 16 << 10
	chunks := make(chan chunk, inFlight)
	go func() {
		defer close(chunks)
		for {
			data := make([]byte, size)
			n, err := from.Read(data)
			if err != nil {
				return
			}
			select {
			case chunks <- chunk{data[:n], time.Now().Add(time.Duration(r.delay.Load()))}:
			case <-ctx.Done():
				return
			}
		}
	}()
	return chunks
}
