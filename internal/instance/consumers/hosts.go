// SPDX-License-Identifier: Apache-2.0

package consumers

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

// selectAccounts begins a query of the grant tables. One that waited for their lock would keep a connection that is
// reserved for the replicas.
const selectAccounts = "SELECT /*+ SET_VAR(lock_wait_timeout = 1) */ "

// errorAccessDenied is MySQL's error for a login that matches no account.
const errorAccessDenied = 1045

// admit follows a login that mysqld has accepted. mysqld has chosen the account by the pod's address, so the client's
// must lead to the same one. It returns the statement that lets a MySQLUser read the binlog.
func (c Config) admit(ctx context.Context, user string) (statement string, _ error) {
	rows, err := c.query(ctx, selectAccounts+"Host, User = '', "+mysql.HasBinlogRole+
		" FROM mysql.user WHERE CAST(User AS BINARY) IN (UNHEX(?), '')", fmt.Sprintf("%x", user))
	if err != nil {
		return "", fmt.Errorf("read the hosts of an account: %w", err)
	}
	var accounts []account
	for _, row := range rows {
		if accounts = append(accounts, account{host: row[0], isAnonymous: row[1] == "1"}); row[2] == "1" {
			statement = "SET ROLE ALL"
		}
	}
	if e := endsIn(ctx); !e.chooseAlike(accounts) {
		return "", protocol.ServerError{
			Number: errorAccessDenied, State: "28000", Message: fmt.Sprintf("Access denied for user '%s'@'%s' (using password: YES)", user, e.client),
		}
	}
	return statement, nil
}

// account is one that a user name may log in to.
type account struct {
	host        string
	isAnonymous bool
}

// chooseAlike also needs an account of exactly that name, because mysqld removes quotes and converts character sets.
func (e ends) chooseAlike(accounts []account) bool {
	return slices.ContainsFunc(accounts, func(a account) bool { return !a.isAnonymous && matches(a.host, e.client) }) &&
		!slices.ContainsFunc(accounts, func(a account) bool { return matches(a.host, e.client) != matches(a.host, e.pod) })
}

// matches applies the host of an account, as mysqld does with skip_name_resolve.
func matches(host string, address netip.Addr) bool {
	if network, mask, has := strings.Cut(host, "/"); has {
		if prefix, err := netip.ParsePrefix(host); err == nil {
			return prefix.Addr().Is4() && prefix == prefix.Masked() && prefix.Contains(address)
		}
		bits := net.IPMask(net.ParseIP(mask).To4())
		return bits != nil && address.Is4() && net.IP(address.AsSlice()).Mask(bits).String() == network
	}
	pattern := strings.NewReplacer("%", ".*", "_", ".").Replace(regexp.QuoteMeta(host))
	is, _ := regexp.MatchString("(?i)^"+pattern+"$", address.String()) // an invalid pattern matches nothing
	return is || host == ""
}
