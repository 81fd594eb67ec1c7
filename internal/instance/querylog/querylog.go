// SPDX-License-Identifier: Apache-2.0

package querylog

import (
	"context"
	"errors"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
)

// interval is how often the files are read.
const interval = 250 * time.Millisecond

// New returns the component.
func New(paths layout.Paths) component.Registration {
	return component.Registration{Name: "querylog", Component: forwarder{paths: paths}}
}

type forwarder struct{ paths layout.Paths }

// Run implements component.Component.
func (f forwarder) Run(ctx context.Context, env component.Env) error {
	slow, general := env.Log.WithName("slow"), env.Log.WithName("general")
	slowTail := newTail(f.paths.SlowLog(), &slowParser{log: slow}, slow)
	generalTail := newTail(f.paths.GeneralLog(), &generalParser{log: general, own: threadSet{}}, general)
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done(): // mysqld has stopped, and its last statements are still to be read
		case <-ticker.C:
		}
		if err := errors.Join(slowTail.poll(), generalTail.poll()); err != nil {
			return err
		}
	}
	slowTail.parser.flush()
	generalTail.parser.flush()
	return nil
}
