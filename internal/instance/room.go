// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/room"
)

// RoomComponent returns the component that runs a Keeper. Package room cannot declare it, because Jobs import that
// package too.
func RoomComponent(k *room.Keeper) component.Registration {
	return component.Registration{Name: "room", Component: roomComponent{k}}
}

type roomComponent struct{ keeper *room.Keeper }

// Run implements component.Component.
func (c roomComponent) Run(ctx context.Context, env component.Env) error {
	c.keeper.Run(ctx, env.Log, func() string {
		snapshot, _ := env.Latest()
		return snapshot.GetServer().GetStartId()
	})
	return nil
}
