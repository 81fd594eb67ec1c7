// SPDX-License-Identifier: Apache-2.0

package source

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	loginTimeout = 3 * time.Second
	// readTimeout bounds a statement that mysqld answers from memory.
	readTimeout = 1500 * time.Millisecond
)

// ErrSessionLost means that the SQL session of a Session has ended.
var ErrSessionLost = errors.New("lost the connection to the primary")

// Primary is a primary and the transactions that it has committed.
type Primary struct {
	Instance task.Instance
	Epoch    int64
	Executed gtid.Set
	// Purged is the part of Executed that is no longer in the binlogs.
	Purged gtid.Set
	// Variables are those that affect stored data.
	Variables map[string]string
	// Version is that of MySQL, without what a distribution appends.
	Version string
}

// OpenPrimary returns the open primary of the highest epoch that any instance reports. It tries once, and returns
// ErrNoPrimary if there is none.
func (c *Client) OpenPrimary(ctx context.Context) (Primary, error) {
	session, primary, err := c.Connect(ctx)
	if err != nil {
		return Primary{}, err
	}
	session.Close()
	return primary, nil
}

// Session is one SQL session that has seen a primary open. It is not safe for concurrent use.
//
// After a crash, gtid_executed includes unacknowledged transactions until the primary opens again. A session does not
// survive a crash, so what it reads is committed even after the primary has been closed.
type Session struct {
	client   *Client
	db       *sql.DB
	conn     *sql.Conn
	instance task.Instance
	epoch    int64
	// follows is true if the primary is read-only even while it is open.
	follows bool
	// variables is the result of variablesExpression.
	variables string
}

// Connect is OpenPrimary, but keeps the session for later reads.
func (c *Client) Connect(ctx context.Context) (*Session, Primary, error) {
	answers := c.survey(ctx)
	instance, found := answers.primary()
	if !found {
		return nil, Primary{}, errors.Join(answers.whyNoPrimary(), ctx.Err())
	}
	db, err := c.DB(ctx, instance, naming.AccountCatchup)
	if err != nil {
		return nil, Primary{}, err
	}
	s := &Session{client: c, db: db, instance: instance, epoch: answers.epoch()}
	s.follows = slices.ContainsFunc(answers, func(a answer) bool { return a.instance == instance && a.marker.GetFeed() != "" })
	primary, err := s.begin(ctx)
	if err != nil {
		s.Close()
		return nil, Primary{}, fmt.Errorf("%w: %w", ErrNoPrimary, err)
	}
	return s, primary, nil
}

func (s *Session) begin(ctx context.Context) (Primary, error) {
	login, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	var err error
	if s.conn, err = s.db.Conn(login); err != nil {
		return Primary{}, fmt.Errorf("log in to %s: %w", s.instance.Name, err)
	}
	if s.variables, err = variablesExpression(login, s.conn); err != nil {
		return Primary{}, fmt.Errorf("%s: %w", s.instance.Name, err)
	}
	primary, open, err := s.query(ctx)
	if err != nil {
		return Primary{}, err
	}
	if !open {
		return Primary{}, fmt.Errorf("%s is closed to clients", s.instance.Name)
	}
	// Without this check, a set that was read in a later epoch could be attributed to an earlier one.
	return primary, s.client.survey(ctx).confirm(s.instance, s.epoch)
}

// Read returns the primary's current sets once its manager has confirmed that role and epoch are unchanged. After
// ErrSessionLost or ErrReplaced the session is useless; after another error, Read may be called again.
func (s *Session) Read(ctx context.Context) (Primary, error) {
	primary, _, err := s.query(ctx)
	if err == nil {
		err = s.client.survey(ctx).confirm(s.instance, s.epoch)
	}
	if err != nil {
		return Primary{}, err
	}
	return primary, nil
}

func (s *Session) query(ctx context.Context) (primary Primary, open bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	// gtid_purged is evaluated before gtid_executed, so that it is a subset.
	const query = `SELECT @@GLOBAL.super_read_only, @@GLOBAL.offline_mode, SUBSTRING_INDEX(@@version, '-', 1),
		@@GLOBAL.gtid_purged, @@GLOBAL.gtid_executed, `
	var purged, executed, variables []byte
	var readOnly, offline bool
	primary = Primary{Instance: s.instance, Epoch: s.epoch}
	err = s.conn.QueryRowContext(ctx, query+s.variables).Scan(&readOnly, &offline, &primary.Version, &purged, &executed, &variables)
	if err != nil {
		return Primary{}, false, fmt.Errorf("%w %s: %w", ErrSessionLost, s.instance.Name, err)
	}
	err = errors.Join(primary.Purged.UnmarshalText(purged), primary.Executed.UnmarshalText(executed),
		json.Unmarshal(variables, &primary.Variables))
	return primary, !offline && (!readOnly || s.follows), err
}

// Close ends the session.
func (s *Session) Close() {
	// The session has only read, so an error loses nothing.
	if s.conn != nil {
		_ = s.conn.Close()
	}
	_ = s.db.Close()
}
