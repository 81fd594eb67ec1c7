// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"github.com/keelson-dev/mysql-operator/internal/instance/certs"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// wireServerCertificate withholds the revision while the receiver still checks its source's host name, because it could
// not reconnect to a source that presents a user's certificate.
func wireServerCertificate(status certs.Status, v view, order marker.Order) *wire.ServerCertificate {
	out := &wire.ServerCertificate{Revision: status.Revision, Fingerprint: status.Fingerprint, Refusal: status.Refusal}
	replicates := order.Role == wire.Role_ROLE_REPLICA && order.Source != ""
	if channel := v.status.Channel; replicates && channel.Configured && !channel.AnyHostName {
		out.Revision = ""
	}
	return out
}
