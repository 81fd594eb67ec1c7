// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"
	"time"
)

const (
	// While batching, a read waits until batchBytes have arrived or batchDelay has passed.
	batchBytes = 64 << 10
	batchDelay = 100 * time.Millisecond
)

// batchReader reads a socket with a deadline and, after StartBatching, in batches.
type batchReader struct {
	socket     net.Conn
	beforeRead func()
	// unlimited is true if a read may wait for longer than readTimeout.
	unlimited bool
}

// BeforeRead sets a function that is called whenever the received data is used up, so that a read may have to wait.
func (c *Conn) BeforeRead(call func()) { c.raw.beforeRead = call }

// StartBatching keeps every commit on the primary from waking this process. Sleeping between reads would not do that,
// because the runtime's poller is woken by each packet even if no goroutine waits for it.
func (c *Conn) StartBatching() error {
	socket, ok := c.raw.socket.(syscall.Conn)
	if !ok {
		return nil
	}
	raw, err := socket.SyscallConn()
	if err == nil {
		var optionErr error
		err = raw.Control(func(fd uintptr) {
			optionErr = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVLOWAT, batchBytes)
		})
		err = errors.Join(err, optionErr)
	}
	if err != nil {
		return fmt.Errorf("set the socket's low-water mark: %w", err)
	}
	return nil
}

// Read tries again after each batchDelay, because a new read also returns data below the low-water mark.
func (r *batchReader) Read(p []byte) (int, error) {
	if r.beforeRead != nil {
		r.beforeRead()
	}
	for limit := time.Now().Add(readTimeout); ; {
		if err := r.socket.SetReadDeadline(time.Now().Add(batchDelay)); err != nil {
			return 0, err
		}
		n, err := r.socket.Read(p)
		if !errors.Is(err, os.ErrDeadlineExceeded) || !r.unlimited && time.Now().After(limit) {
			return n, err
		}
	}
}
