// SPDX-License-Identifier: Apache-2.0

package network

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	nfqueue "github.com/florianl/go-nfqueue/v2"
	"github.com/vishvananda/netns"
	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/layout"
)

const (
	// slowChain is the iptables chain that queues a node's packets for Hold.
	slowChain = "KEELSON-LATENCY"
	// queue is the NFQUEUE number. Each machine has its own queues.
	queue = 1
	// maxQueued is the queue length, beyond which the kernel drops packets. Each is up to 64 KiB.
	maxQueued = 1 << 14
)

// Latency is the delay that is added to every packet.
type Latency struct {
	Delay  time.Duration
	Jitter time.Duration // maximum deviation from Delay
}

// ErrLatency means that a delay or jitter is out of range.
var ErrLatency = fmt.Errorf("%w: the delay must be more than 0 s and at most 10 s, and the jitter at most the delay", layout.ErrArgument)

// Check validates the delay and the jitter.
func (l Latency) Check() error {
	if l.Delay <= 0 || l.Delay > 10*time.Second || l.Jitter < 0 || l.Jitter > l.Delay {
		return ErrLatency
	}
	return nil
}

// due returns when to release a packet that arrives now. random is between 0 and 1. Packets are never reordered,
// because TCP would treat that as loss.
func (l Latency) due(now, last time.Time, random float64) time.Time {
	due := now.Add(l.Delay + time.Duration((2*random-1)*float64(l.Jitter)))
	if due.Before(last) {
		return last
	}
	return due
}

// Slow queues all packets of the machine whose init process is pid for Hold. They pass unchanged while Hold is not
// running.
func Slow(ctx context.Context, pid int) error { return iptables(ctx, pid, latencyRules()) }

// RemoveLatency undoes Slow.
func RemoveLatency(ctx context.Context, pid int) error { return remove(ctx, pid, slowChain) }

// latencyRules returns the iptables arguments of Slow. They are appended after the partition rules, because a queued
// packet skips the remaining rules.
func latencyRules() [][]string {
	var lines [][]string
	for _, way := range []struct{ table, hook, device string }{{"raw", "PREROUTING", "-i"}, {"mangle", "POSTROUTING", "-o"}} {
		lines = append(lines,
			[]string{"-t", way.table, "-N", slowChain},
			[]string{"-t", way.table, "-A", slowChain, "-j", "NFQUEUE", "--queue-num", strconv.Itoa(queue), "--queue-bypass"},
			[]string{"-t", way.table, "-A", way.hook, way.device, inside, "-j", slowChain})
	}
	return lines
}

// Hold releases queued packets when they are due. It calls ready once it reads the queue, and runs until ctx is done.
// It then releases the remaining packets, which the kernel would otherwise drop.
func Hold(ctx context.Context, pid int, l Latency, ready func() error) error {
	ns, err := netns.GetFromPid(pid)
	if err != nil {
		return fmt.Errorf("open network of process %d: %w", pid, err)
	}
	defer func() { _ = ns.Close() }()
	q, err := nfqueue.Open(&nfqueue.Config{
		NetNS: int(ns), NfQueue: queue, MaxQueueLen: maxQueued, Copymode: nfqueue.NfQnlCopyMeta, Flags: nfqueue.NfQaCfgFlagGSO,
	})
	if err != nil {
		return fmt.Errorf("open queue of packets: %w", err)
	}
	defer func() { _ = q.Close() }()
	reading, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	failed := make(chan error, 2)
	if err := l.receive(reading, q, failed); err != nil {
		return err
	}
	if err := ready(); err != nil {
		return err
	}
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
	}
	select {
	case err := <-failed:
		return err
	case <-time.After(l.Delay + l.Jitter):
		return nil
	}
}

// packet is a packet in the kernel's queue.
type packet struct {
	id  uint32
	due time.Time
}

// receive starts reading the queue and releasing due packets. Errors are sent to failed.
func (l Latency) receive(ctx context.Context, q *nfqueue.Nfqueue, failed chan<- error) error {
	if err := q.Con.SetReadBuffer(maxQueued << 10); err != nil { // about 1 KiB per queued packet
		return fmt.Errorf("set size of buffer: %w", err)
	}
	held := make(chan packet, maxQueued)
	var last time.Time
	take := func(a nfqueue.Attribute) int {
		last = l.due(time.Now(), last, rand.Float64())
		held <- packet{id: *a.PacketID, due: last}
		return 0
	}
	carryOn := func(err error) int {
		if errors.Is(err, unix.ENOBUFS) { // the kernel dropped packets, as a congested link would
			return 0
		}
		failed <- fmt.Errorf("read queue of packets: %w", err)
		return 1
	}
	if err := q.RegisterWithErrorFunc(ctx, take, carryOn); err != nil {
		return fmt.Errorf("read queue of packets: %w", err)
	}
	go func() { failed <- release(ctx, q, held) }()
	return nil
}

func release(ctx context.Context, q *nfqueue.Nfqueue, held <-chan packet) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case p := <-held:
			time.Sleep(time.Until(p.due))
			if err := q.SetVerdict(p.id, nfqueue.NfAccept); err != nil {
				return fmt.Errorf("release packet: %w", err)
			}
		}
	}
}
