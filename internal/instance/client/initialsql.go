// SPDX-License-Identifier: Apache-2.0

package client

import (
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// InitialSQL returns a client of an instance's InitialSQL service. Give each call a deadline. A manager of release
// 0.3.0 answers Unimplemented.
func (p *Pool) InitialSQL(key Key) (wire.InitialSQLClient, error) {
	if l := p.link(key); l != nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.conn != nil {
			return wire.NewInitialSQLClient(l.conn), nil
		}
	}
	return nil, status.Errorf(codes.Unavailable, "no connection to %s", key.Instance)
}
