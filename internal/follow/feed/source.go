// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

// callTimeout limits a login or a statement.
const callTimeout = 30 * time.Second

// Source is the server that the feed reads. The account needs REPLICATION SLAVE and REPLICATION CLIENT.
type Source struct {
	Host           string
	Port           int
	User, Password string
	// TLS is nil for an unencrypted connection. Its ServerName defaults to Host.
	TLS *tls.Config
	// UUID, if not empty, is the server_uuid that the source must have. Numbering requires it.
	UUID string
	// Session, if not nil, opens a session that is already logged in. The address and the login are then not used.
	Session func(context.Context) (net.Conn, error)
}

// String returns the address, so that printing a Source does not reveal the password.
func (s Source) String() string { return net.JoinHostPort(s.Host, strconv.Itoa(s.Port)) }

// sourceConn is a connection to the source. It never reconnects: a restarted source may have given the GTID of a
// discarded transaction to another, and would then seem to confirm the discarded one.
type sourceConn struct {
	*protocol.Conn
	uuid, gtidMode string
	mu             sync.Mutex
	// oldSyntax is true if the source knows only SHOW MASTER STATUS.
	oldSyntax bool
}

func (s Source) dial(ctx context.Context) (*protocol.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if s.Session != nil {
		socket, err := s.Session(ctx)
		if err != nil {
			return nil, err
		}
		return protocol.Resume(socket), nil
	}
	login := protocol.Login{
		Address: s.String(), User: s.User, Password: s.Password, TLS: s.TLS.Clone(),
		OldPlugins: true, CheckVersion: checkVersion,
	}
	if login.TLS != nil {
		login.TLS.ServerName = cmp.Or(login.TLS.ServerName, s.Host)
	}
	return protocol.Dial(ctx, login)
}

// connect returns a connection that is closed when the context ends.
func (s Source) connect(ctx context.Context) (*sourceConn, error) {
	conn, err := s.dial(ctx)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, conn.Close)
	c := &sourceConn{Conn: conn}
	rows, err := c.query(`SELECT @@GLOBAL.server_uuid, @@GLOBAL.gtid_mode, @@GLOBAL.log_bin`, 3)
	if err != nil {
		return nil, err
	}
	if rows[0][2] == "0" {
		return nil, Problem{SourceUnsupported, "the source writes no binlogs", "enable log_bin and " + remedyCopy}
	}
	c.uuid, c.gtidMode = rows[0][0], rows[0][1]
	return c, checkUUID(c.uuid, s.UUID)
}

// query returns at least one row with at least that many columns. It is safe for concurrent use.
func (c *sourceConn) query(statement string, columns int) ([][]string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	timeout := time.AfterFunc(callTimeout, c.Close)
	rows, err := c.Query(statement)
	if !timeout.Stop() {
		err = context.DeadlineExceeded
	}
	if err == nil && (len(rows) == 0 || len(rows[0]) < columns) {
		err = errors.New("the result is incomplete")
	}
	if err != nil {
		return nil, fmt.Errorf("run %s: %w", statement, err)
	}
	return rows, nil
}

func (c *sourceConn) gtids(variable string) (gtid.Set, error) {
	rows, err := c.query(`SELECT @@GLOBAL.`+variable, 1)
	if err != nil {
		return gtid.Set{}, err
	}
	return gtid.Parse(rows[0][0])
}

func (c *sourceConn) positions(statement string) ([]binlog.Position, error) {
	rows, err := c.query(statement, 2)
	list := make([]binlog.Position, len(rows))
	for i, row := range rows {
		list[i].File = row[0]
		if list[i].Offset, err = strconv.ParseInt(row[1], 10, 64); err != nil {
			break
		}
	}
	return list, err
}

// files returns the ends of the binlog files. It omits the oldest ones if they were deleted without PURGE BINARY LOGS.
func (c *sourceConn) files() ([]binlog.Position, error) {
	files, err := c.positions(`SHOW BINARY LOGS`)
	return files[max(0, slices.IndexFunc(files, func(end binlog.Position) bool { return end.Offset > 0 })):], err
}

// observe reads the set before the position, so that all of its transactions precede the position.
func (c *sourceConn) observe() (Observation, error) {
	at := time.Now()
	executed, err := c.gtids("gtid_executed")
	if err != nil {
		return Observation{}, err
	}
	var end []binlog.Position
	if !c.oldSyntax {
		end, err = c.positions(`SHOW BINARY LOG STATUS`)
		c.oldSyntax = errorNumber(err) == errorSyntax
	}
	if c.oldSyntax {
		end, err = c.positions(`SHOW MASTER STATUS`)
	}
	if err != nil {
		return Observation{}, err
	}
	return Observation{At: at, Position: end[0], Executed: executed}, nil
}

// prepareDump does not set @rpl_semi_sync_replica, so the source never expects or counts an acknowledgement. The write
// timeout ends a dump that the feed does not read, which would keep the source from purging that file.
func (c *sourceConn) prepareDump() error {
	return c.Execute(fmt.Sprintf(`SET @master_binlog_checksum = 'CRC32', @source_binlog_checksum = 'CRC32', `+
		`@master_heartbeat_period = %[1]d, @source_heartbeat_period = %[1]d, SESSION net_write_timeout = 60`,
		heartbeatPeriod.Nanoseconds()))
}
