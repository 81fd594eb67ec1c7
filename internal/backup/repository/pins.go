// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"context"
	"errors"
	"path"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
)

// PutPin stores or renews a pin.
func (r *Repository) PutPin(ctx context.Context, pin plan.Pin) error {
	pin.Format = plan.FormatVersion
	return r.write(ctx, r.pinKey(pin.ID), pin)
}

// DeletePin releases a pin.
func (r *Repository) DeletePin(ctx context.Context, id string) error {
	return r.store.Delete(ctx, r.pinKey(id))
}

func (r *Repository) pinKey(id string) string { return r.key(dirPins, path.Base(id)+".json") }

// Pins returns the pins that are in force, and deletes the others. A corrupt one is ignored, because it would stop
// retention for ever, and a restore that still runs writes it again.
func (r *Repository) Pins(ctx context.Context, now time.Time) (plan.Pins, error) {
	all, err := readAll[plan.Pin](ctx, r, r.key(dirPins))
	if err != nil && !errors.Is(err, plan.ErrDamaged) {
		return nil, err
	}
	var pins plan.Pins
	for _, pin := range all {
		if pin.Expires.After(now) {
			pins = append(pins, pin)
		} else if err := r.DeletePin(ctx, pin.ID); err != nil {
			return nil, err
		}
	}
	return pins, nil
}
