// SPDX-License-Identifier: Apache-2.0

package online

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

const (
	keyMaxConnections = "max_connections"
	keyIOCapacity     = "innodb_io_capacity"
	keyIOCapacityMax  = "innodb_io_capacity_max"
	// connectionsBlocked is the max_connections with which the manager keeps a removed member from logging in. Replacing
	// it would let that member acknowledge commits.
	connectionsBlocked = "1"
)

// process is what the component knows about one run of mysqld.
type process struct {
	variables

	series string
	// rendered is when my.cnf was written, which identifies the run, and options holds its options. started holds
	// those that can be set at run time.
	rendered         time.Time
	options, started map[string]string
	// managed holds the variables that an option has set.
	managed map[string]setting
	// reverted lists the manual changes that were reverted and are not reported yet.
	reverted []string
	// poolStepped is when the latest step of a buffer pool resize began.
	poolStepped time.Time
	// beforeFlush holds the values that a flush has replaced, or is nil.
	beforeFlush map[string]string
}

// setting pairs an option's value with what mysqld reports for it. The two can differ in spelling, order and rounding.
type setting struct {
	value, reported string
	// confirmed is false while the outcome of a SET GLOBAL is unknown.
	confirmed bool
}

func (s setting) is(value string) bool { return s.confirmed && s.value == value }

func newProcess(v variables, series string, rendered time.Time, options map[string]string) *process {
	p := &process{variables: v, series: series, rendered: rendered, options: options, managed: map[string]setting{}}
	p.started = p.online(options)
	for name, value := range p.started {
		p.managed[name] = setting{value, value, true}
	}
	return p
}

// online returns the options that can be set at run time.
func (p *process) online(options map[string]string) map[string]string {
	out := maps.Clone(options)
	maps.DeleteFunc(out, func(name, _ string) bool { return !mycnf.Online(p.series, name) })
	// mysqld derives this limit only at startup. The old limit would silently cap the new capacity.
	const leastMax = 2000
	if capacity, ok := mycnf.ParseNumber(out[keyIOCapacity]); ok && out[keyIOCapacityMax] == "" {
		out[keyIOCapacityMax] = strconv.FormatInt(max(leastMax, capacity, 2*capacity), 10)
	}
	return out
}

// setVariables makes the variables, except the size of the buffer pool, equal to options.
func (p *process) setVariables(ctx context.Context, options map[string]string) error {
	want := p.online(options)
	delete(want, keyPool)
	actual, err := p.read(ctx, slices.Collect(maps.Keys(want))...)
	if err != nil {
		return err
	}
	var blocked error
	if actual[keyMaxConnections] == connectionsBlocked && want[keyMaxConnections] != connectionsBlocked {
		delete(want, keyMaxConnections)
		blocked = errors.New("new connections are blocked (max_connections is 1)")
	}
	var names []string
	for _, name := range slices.Sorted(maps.Keys(want)) {
		switch inEffect, err := p.isInEffect(ctx, name, want[name], actual[name]); {
		case err != nil:
			return err
		case inEffect:
			p.managed[name] = setting{want[name], actual[name], true}
		default:
			names = append(names, name)
		}
	}
	// Defaults are restored last, because some depend on max_connections.
	return errors.Join(p.assign(ctx, names, want, actual), p.resetRemoved(ctx, p.online(options)), blocked)
}

// isInEffect reports whether the actual value of a variable is what mysqld makes of an option.
func (p *process) isInEffect(ctx context.Context, name, value, actual string) (bool, error) {
	known := p.managed[name]
	if sameValue(value, actual) || known.is(value) && known.reported == actual {
		return true, nil
	}
	if started, found := p.started[name]; !found || started != value {
		return false, nil
	}
	// mysqld adjusts some options at startup, for example to the limit on open files.
	changed, err := p.changedSinceStartup(ctx, name)
	return !changed, err
}

// assign sets variables. It continues after a refused value, so that one cannot keep the others from being reverted.
func (p *process) assign(ctx context.Context, names []string, want, actual map[string]string) error {
	before := maps.Clone(p.managed)
	// One variable can limit another, as innodb_io_capacity_max does. Setting them in both orders satisfies such a pair,
	// and only the second attempt counts.
	for _, name := range names {
		p.managed[name] = setting{}
		_ = p.set(ctx, name, operands(name, want[name], actual[name])...)
	}
	var errs []error
	for _, name := range slices.Backward(names) {
		var now map[string]string
		err := p.set(ctx, name, operands(name, want[name], actual[name])...)
		if err == nil {
			now, err = p.read(ctx, name)
		}
		if err != nil {
			errs = append(errs, err)
			continue
		}
		p.managed[name] = setting{want[name], now[name], true}
		if before[name].is(want[name]) && now[name] != actual[name] {
			p.noteReverted(name, actual[name], now[name])
		}
	}
	return errors.Join(errs...)
}

func (p *process) noteReverted(name, from, to string) {
	p.reverted = append(p.reverted, fmt.Sprintf("%s from %.60q to %.60q", name, from, to))
}

// resetRemoved restores the server's default of each variable that no option sets any more.
func (p *process) resetRemoved(ctx context.Context, want map[string]string) error {
	removed := slices.DeleteFunc(slices.Sorted(maps.Keys(p.managed)), func(name string) bool {
		_, wanted := want[name]
		return wanted
	})
	// In this order innodb_io_capacity_max is lifted before the capacity is reset.
	for _, name := range slices.Backward(removed) {
		if err := p.reset(ctx, name); err != nil {
			return err
		}
	}
	for _, name := range removed {
		if formula, found := computedDefaults()[name]; found {
			if err := p.set(ctx, name, operand{sql: "CAST(" + formula + " AS UNSIGNED)"}); err != nil {
				return err
			}
		}
		delete(p.managed, name)
	}
	return nil
}

// reset gives a variable the value that it has without an option.
func (p *process) reset(ctx context.Context, name string) error {
	for _, d := range mycnf.GenerationDefaults(mycnf.Settings{}) {
		if d.Name != name {
			continue
		}
		if _, err := p.db.ExecContext(ctx, mysql.SetByGeneration(d.Name, d.Current, d.Legacy)); err != nil {
			return fmt.Errorf("reset %s: %w", name, err)
		}
		return nil
	}
	if name == keyIOCapacityMax {
		return p.set(ctx, name, operand{"?", []any{uint32(math.MaxUint32)}})
	}
	return p.set(ctx, name, operand{sql: "DEFAULT"})
}

// computedDefaults returns the defaults that mysqld computes at startup, and that DEFAULT therefore does not restore.
func computedDefaults() map[string]string {
	return map[string]string{
		"host_cache_size": "LEAST(2000, 128 + LEAST(@@max_connections, 500) + (GREATEST(@@max_connections, 500) - 500) DIV 20)",
		keyIOCapacityMax:  "GREATEST(2000, 2 * @@innodb_io_capacity)",
	}
}
