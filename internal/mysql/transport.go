// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"fmt"
)

// Transport is the policy for client connections over the network. The operator's accounts need a client certificate
// under either policy.
type Transport int

// The transport policies.
const (
	// TLSRequired refuses every network connection without TLS.
	TLSRequired Transport = iota
	// TLSOptional leaves the decision to the REQUIRE clause of each account.
	TLSOptional
)

// SetTransport sets require_secure_transport on this server. Open connections are unaffected.
func (s *Server) SetTransport(ctx context.Context, t Transport) (changed bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	var required bool
	if err := s.db.QueryRowContext(ctx, `SELECT @@GLOBAL.require_secure_transport`).Scan(&required); err != nil {
		return false, classify("read require_secure_transport", err)
	}
	if required == (t == TLSRequired) {
		return false, nil
	}
	return true, s.exec(ctx, "set require_secure_transport", `SET GLOBAL require_secure_transport = ?`, !required)
}

// SetOwnerTransport switches the application's account between REQUIRE SSL and REQUIRE NONE. It runs on the open
// primary and is replicated. It does not change an account that the user made stricter, for example with REQUIRE X509.
func (s *Server) SetOwnerTransport(ctx context.Context, owner string, t Transport) (changed bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	outdated, require := "", "SSL"
	if t == TLSOptional {
		outdated, require = "ANY", "NONE"
	}
	err = s.db.QueryRowContext(ctx, `SELECT COUNT(*) FROM mysql.user WHERE User = ? AND Host = '%' AND ssl_type = ?`,
		owner, outdated).Scan(&changed)
	if err != nil || !changed {
		return false, classify("read the owner's TLS requirement", err)
	}
	return true, s.alterAccount(ctx, "set the owner's TLS requirement",
		fmt.Sprintf(`ALTER USER IF EXISTS %s REQUIRE %s`, remote([]string{owner}), require))
}
