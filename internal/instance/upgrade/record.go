// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"errors"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// Check returns an error if a mysqld of version server must not be started on the data.
func Check(r marker.Record, server version.MySQL) error {
	data, known := version.OfData(r.Series, r.Version)
	switch {
	case !r.Initialized || !known || server.Opens(data):
		return nil
	case server.Series() == data.Series():
		return fmt.Errorf("the data belongs to MySQL %s, but the image contains %s: %s to that version",
			data, server, naming.AdviceSeriesBack)
	}
	return fmt.Errorf("the data belongs to MySQL %s, but the image contains %s: %s to that series",
		r.Series, server, naming.AdviceSeriesBack)
}

// apply returns the record after an order to the named instance. Only data that Check rejects is changed, so mysqld is
// known not to run.
func apply(r marker.Record, o *wire.VersionOrder, instance string, server version.MySQL) (marker.Record, error) {
	if err := marker.Accept(r, o.GetOrder()); err != nil {
		return r, err
	}
	data, _ := version.OfData(r.Series, r.Version)
	switch {
	case o.GetIncarnation() != r.Incarnation || o.GetVersion() != server.String():
		return r, errors.New("the command names other data or another MySQL version")
	case Check(r, server) == nil:
		return r, nil // the order was repeated
	case o.GetDiscard() && (o.GetOrder().GetPrimary() == instance || o.GetOrder().GetPrimary() == ""):
		return r, errors.New("data is discarded only while another instance is the primary")
	case o.GetDiscard():
		return r.WithNewData(o.GetOrder(), ""), nil
	case !server.Upgrades(data):
		return r, fmt.Errorf("MySQL %s cannot upgrade the data of %s", server, r.Series)
	}
	r.Series, r.Version, r.Converting, r.Upgrading, r.UpgradeStarts = server.Series(), server.String(), true, true, 0
	return r, nil
}
