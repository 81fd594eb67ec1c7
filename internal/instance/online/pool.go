// SPDX-License-Identifier: Apache-2.0

package online

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

const (
	keyPool = "innodb_buffer_pool_size"
	miB     = int64(1) << 20
	giB     = int64(1) << 30
	// poolStep limits one resize operation. InnoDB blocks all access to the pool while it adds or frees chunks. For tens
	// of gigabytes at once, that would stall commits and acknowledgements for longer than a failover takes to begin.
	poolStep = giB
	// poolStepTime is how long one step counts as progress.
	poolStepTime = time.Minute
)

// Values of Innodb_buffer_pool_resize_status_code. All others are stages of a resize.
const (
	resizeComplete = 0
	resizeFailed   = 7
)

// errResizing means that the buffer pool has not reached its size yet.
var errResizing = errors.New("resizing the buffer pool")

// pool is the state of InnoDB's buffer pool.
type pool struct {
	// size is innodb_buffer_pool_size, which changes when a resize begins. allocated changes when it ends.
	size, allocated int64
	// unit is the chunk size times instances. Both are fixed at startup, and size is always a multiple.
	unit, instances int64
	status          int
}

// atSize reports whether the pool has its nominal size, apart from the few pages that alignment costs.
func (p pool) atSize() bool { return max(p.size-p.allocated, p.allocated-p.size) < p.unit/2 }

func (p pool) resizing() bool {
	return p.status != resizeFailed && (p.status != resizeComplete || !p.atSize())
}

// poolWant is the size that an option asks for.
type poolWant struct {
	value string
	// derived is true for the operator's default. It is rounded down, because it must fit into the memory limit. A user's
	// value is rounded up, as at startup.
	derived bool
	// limit is the memory that mysqld is sized for, or 0.
	limit int64
}

// target returns the size to resize to.
func (p pool) target(want poolWant) (int64, error) {
	bytes, ok := mycnf.ParseNumber(want.value)
	if !ok {
		return 0, refusedError(fmt.Sprintf("%s is not a size: %q", keyPool, want.value))
	}
	size := bytes / p.unit * p.unit
	if size < p.unit || p.instances > 1 && size < giB {
		return 0, restartError(fmt.Sprintf("a buffer pool of %d instances with chunks of %d MiB cannot shrink to %s online",
			p.instances, p.unit/p.instances/miB, want.value))
	}
	if !want.derived && size < bytes {
		size = max(size, size+p.unit) // unless that overflows
	}
	if want.limit > 0 && size >= want.limit && size > p.size {
		return 0, refusedError(fmt.Sprintf("a buffer pool of %d MiB does not fit into the memory limit of %d MiB", size/miB, want.limit/miB))
	}
	return size, nil
}

// within returns want, or a smaller size if that is all there is room for. A size that cannot be applied is left to be
// refused.
func (p pool) within(want poolWant, room func(normal int64) int64) poolWant {
	if normal, err := p.target(want); err == nil && room(normal) < normal {
		return poolWant{value: strconv.FormatInt(room(normal), 10), derived: true}
	}
	return want
}

// next returns the size of the next step toward target.
func (p pool) next(target int64) int64 {
	step := max(poolStep/p.unit, 1) * p.unit
	return min(max(target, p.size-step), p.size+step)
}

// resizePool takes the next step toward a size. It returns errResizing until the size is reached.
func (p *process) resizePool(ctx context.Context, want poolWant, room func(normal int64) int64) error {
	state, err := p.readPool(ctx)
	if err != nil {
		return err
	}
	if state.resizing() {
		return fmt.Errorf("%w to %d MiB", errResizing, state.size/miB)
	}
	want = state.within(want, room)
	actual := strconv.FormatInt(state.size, 10)
	if inEffect, err := p.isInEffect(ctx, keyPool, want.value, actual); err != nil || inEffect && state.atSize() {
		p.managed[keyPool] = setting{want.value, actual, err == nil}
		return err
	}
	target, err := state.target(want)
	switch {
	case err != nil:
		return err
	case target != state.size:
		return p.stepPool(ctx, state, target, want.value)
	case !state.atSize():
		return refusedError(fmt.Sprintf("InnoDB could not resize the buffer pool to %d MiB; see the error log", target/miB))
	}
	p.managed[keyPool] = setting{want.value, actual, true}
	return nil
}

func (p *process) stepPool(ctx context.Context, state pool, target int64, value string) error {
	if p.managed[keyPool].is(value) {
		p.noteReverted(keyPool, strconv.FormatInt(state.size, 10), strconv.FormatInt(target, 10))
	}
	p.managed[keyPool] = setting{}
	if err := p.set(ctx, keyPool, operand{"?", []any{state.next(target)}}); err != nil {
		return err
	}
	p.poolStepped = time.Now()
	return fmt.Errorf("%w to %d MiB", errResizing, target/miB)
}
