// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync"

	"github.com/keelson-dev/mysql-operator/internal/backup/sqldump"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

// relayed returns a login for one run of mysqldump, which leads through this process so that its queries can be
// rewritten. Without that, the time of a dump would grow with the square of the number of tables.
func (l login) relayed(ctx context.Context) (_ login, stop func(), _ error) {
	if l.dial == nil {
		return l, func() {}, nil
	}
	// Only this user can enter the directory. It is not below WorkDir, because a socket path is limited to 107 bytes.
	directory, err := os.MkdirTemp("", "dump")
	if err != nil {
		return login{}, nil, fmt.Errorf("create a directory for the socket of mysqldump: %w", err)
	}
	path := filepath.Join(directory, "socket")
	listener, err := new(net.ListenConfig).Listen(ctx, "unix", path)
	if err != nil {
		_ = os.Remove(directory) // it is empty
		return login{}, nil, fmt.Errorf("create the socket of mysqldump: %w", err)
	}
	remove := func() { _, _ = listener.Close(), os.Remove(directory) } // nothing is left in them
	server, err := l.dial(ctx)
	if err != nil {
		remove()
		return login{}, nil, fmt.Errorf("connect for mysqldump: %w", err)
	}
	var relaying sync.WaitGroup
	relaying.Go(func() {
		if client, err := listener.Accept(); err == nil {
			server.Relay(client, sqldump.IndexedLookup)
		}
	})
	options := []string{"--protocol=SOCKET", "--socket=" + path, "--ssl-mode=DISABLED"}
	return login{options: options}, func() { remove(); server.Close(); relaying.Wait() }, nil
}

// dialer opens a session for mysqldump.
type dialer func(context.Context) (*protocol.Conn, error)
