// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"net"

	"github.com/go-sql-driver/mysql"
)

// Error classes for use with errors.Is.
var (
	// ErrUnreachable means that the connection could not be opened or was lost.
	ErrUnreachable = errors.New("mysqld is unreachable")
	// ErrTimeout means that the deadline passed. The statement may still be executed.
	ErrTimeout = errors.New("mysqld did not answer in time")
	// ErrAccessDenied means that the account or its password was refused.
	ErrAccessDenied = errors.New("access denied")
	// ErrReadOnly means that the server is read-only.
	ErrReadOnly = errors.New("server is read-only")
)

// Server error numbers.
const (
	erAccessDenied      = 1045
	erParse             = 1064
	erReadOnly          = 1290
	erReadOnlyMode      = 1836
	erLockWaitTimeout   = 1205
	erStopApplier       = 1875 // exceeded rpl_stop_replica_timeout; the thread may still stop
	erStopReceiver      = 1876
	erNoSuchThread      = 1094
	erSourcePurged      = 1236
	erSourcePurgedGTIDs = 1789
	erSourceFatal       = 13114 // the receiver's wrapper for a source error, whose number is in the text
)

func classify(verb string, err error) error {
	if err == nil {
		return nil
	}
	if class := classOf(err); class != nil {
		return fmt.Errorf("%s: %w: %w", verb, class, err)
	}
	return fmt.Errorf("%s: %w", verb, err)
}

func classOf(err error) error {
	var my *mysql.MySQLError
	var network net.Error
	switch {
	case errors.As(err, &my):
		return classOfNumber(my.Number)
	case errors.Is(err, context.DeadlineExceeded):
		return ErrTimeout
	case errors.Is(err, driver.ErrBadConn), errors.Is(err, mysql.ErrInvalidConn), errors.As(err, &network):
		return ErrUnreachable
	}
	return nil
}

func classOfNumber(number uint16) error {
	switch number {
	case erAccessDenied:
		return ErrAccessDenied
	case erReadOnly, erReadOnlyMode:
		return ErrReadOnly
	case erLockWaitTimeout, erStopApplier, erStopReceiver:
		return ErrTimeout
	}
	return nil
}

// IsLocked reports whether a statement timed out waiting for a lock. For Status, that is a lock on the grant tables.
func IsLocked(err error) bool { return ErrorNumber(err) == erLockWaitTimeout }

// IsSessionGone reports whether KILL failed because the session had already ended.
func IsSessionGone(err error) bool { return ErrorNumber(err) == erNoSuchThread }

// ErrorNumber returns the number of an error that the server has sent, or 0.
func ErrorNumber(err error) uint16 {
	if sent, ok := errors.AsType[*mysql.MySQLError](err); ok {
		return sent.Number
	}
	return 0
}
