// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"errors"
	"fmt"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

const remedyCopy = "copy the source's data into a new cluster"

// MySQL error numbers.
const (
	errorAccessDenied    = 1045
	errorSyntax          = 1064
	errorHostDenied      = 1130
	errorPrivilege       = 1227
	errorDump            = 1236
	errorPasswordExpired = 1862
	errorAccountLocked   = 3118
	errorTLSRequired     = 3159
)

func errorNumber(err error) uint16 {
	refusal, _ := errors.AsType[protocol.ServerError](err)
	return refusal.Number
}

// classify turns an error from reading the source into a Problem.
func classify(err error) Problem {
	if problem, ok := errors.AsType[Problem](err); ok {
		return problem
	}
	refused := "the source refuses the feed: " + err.Error()
	switch errorNumber(err) {
	case errorAccessDenied, errorHostDenied, errorPasswordExpired, errorAccountLocked, errorPrivilege:
		// A missing REPLICATION SLAVE has the same number as a wrong password in some versions.
		return Problem{
			AccessDenied, refused,
			"check the user and the password, and that the account has REPLICATION SLAVE and REPLICATION CLIENT",
		}
	case errorTLSRequired:
		return Problem{AccessDenied, refused, "configure TLS for the source"}
	}
	switch {
	case errors.Is(err, protocol.ErrPlugin):
		return Problem{AccessDenied, refused, "use an account with caching_sha2_password or mysql_native_password"}
	case errors.Is(err, binlog.ErrDamaged) || errorNumber(err) == errorDump:
		return Problem{
			BinlogsUnreadable, "the feed cannot read the source's binlogs: " + err.Error(),
			"if this persists, " + remedyCopy,
		}
	}
	return Problem{
		SourceUnreachable, "the connection to the source failed: " + err.Error(),
		"check that the source is running, and its address and TLS settings",
	}
}

// checkVersion takes the version in the source's greeting.
func checkVersion(version string) error {
	var major, minor int
	_, _ = fmt.Sscanf(version, "%d.%d", &major, &minor) // zero is refused
	if strings.Contains(version, "MariaDB") || major < 5 || major == 5 && minor < 7 {
		return Problem{
			SourceUnsupported, fmt.Sprintf("the source runs %q instead of MySQL 5.7 or later", version),
			"import a logical dump",
		}
	}
	return nil
}

// checkUUID accepts any server if want is empty.
func checkUUID(got, want string) error {
	if want == "" || strings.EqualFold(got, want) {
		return nil
	}
	return Problem{
		SourceChanged, fmt.Sprintf("the source has the server_uuid %s instead of %s", got, want),
		"use an address that reaches only the original server, or " + remedyCopy,
	}
}

func checkDiverged(extra gtid.Set) error {
	if extra.IsEmpty() {
		return nil
	}
	return Problem{
		Diverged, fmt.Sprintf("the follower has transactions that the source lacks (%s)", extra),
		"follow a server that has them, or " + remedyCopy,
	}
}

func checkPurged(missing gtid.Set) error {
	if missing.IsEmpty() {
		return nil
	}
	return purged(missing.String())
}

func purged(what string) error {
	return Problem{
		BinlogsPurged, fmt.Sprintf("the source has purged transactions that the follower lacks (%s)", what),
		"increase the source's binlog retention and " + remedyCopy,
	}
}

// onlyUUID returns the GTIDs of one UUID.
func onlyUUID(set gtid.Set, uuid string) gtid.Set { return set.Subtract(set.Without(uuid)) }
