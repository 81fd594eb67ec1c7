// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	commands "github.com/keelson-dev/mysql-operator/internal/plugin"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

var (
	interfaceClusters = flag.String("interfaces.clusters", "", "the clusters that TestInterfacesBenchmark measures: small, large or both")
	interfaceRows     = flag.String("interfaces.rows", "", "a pattern for the rows to measure")
	interfaceDeadline = flag.Duration("interfaces.deadline", 30*time.Minute, "how long one row may take")
	interfaceKeep     = flag.Bool("interfaces.keep", false, "hibernate the clusters for the next run, instead of deleting them")
	interfaceClass    = flag.String("interfaces.class", "", "the StorageClass of new clusters, if not the default one")
	largeTables       = flag.Int("interfaces.tables", 20_000, "the tables of the large cluster")
	largeUsers        = flag.Int("interfaces.users", 200, "the MySQLUsers of the large cluster")
	largeBackups      = flag.Int("interfaces.backups", 500, "the MySQLBackups of the large cluster")
)

// timedRow is one interface.
type timedRow struct {
	name string
	// command is the path of the plugin's command that the row covers, if any.
	command string
	// run is timed. before and after are not, and after also follows a failure.
	before, run, after action
	// repeats is true if run changes nothing. Its time is then the median of three.
	repeats bool
}

type action func(context.Context) error

// timing is the time of a row, or why it has none.
type timing struct {
	took    time.Duration
	failure string
}

func (r timing) String() string {
	switch {
	case r.failure != "":
		return r.failure
	case r.took == 0:
		return "not run"
	case r.took < 10*time.Second:
		return fmt.Sprintf("%.2f s", r.took.Seconds())
	}
	return fmt.Sprintf("%.0f s", r.took.Seconds())
}

// timings is the table of results.
type timings struct {
	rows      []string
	byCluster map[[2]string]timing
}

func (all *timings) add(row, cluster string, r timing) {
	if !slices.Contains(all.rows, row) {
		all.rows = append(all.rows, row)
	}
	all.byCluster[[2]string{row, cluster}] = r
}

func (all *timings) String() string {
	lines := []string{"| Interface | Small | Large | Growth |", "|---|--:|--:|--:|"}
	for _, row := range all.rows {
		small, large, growth := all.byCluster[[2]string{row, "small"}], all.byCluster[[2]string{row, "large"}], ""
		if small.took > 0 && large.took > 0 {
			growth = fmt.Sprintf("%.1f×", large.took.Seconds()/small.took.Seconds())
		}
		lines = append(lines, fmt.Sprintf("| %s | %s | %s | %s |", row, small, large, growth))
	}
	return strings.Join(lines, "\n")
}

// untimedCommands returns why the other commands of the plugin have no row.
func untimedCommands() map[string]string {
	return map[string]string{
		"upgrade": "it only sets spec.version, which starts a rolling update; --check needs a second version of MySQL",
	}
}

// TestInterfacesBenchmark times each command of the plugin and each operation, on a small and a large cluster.
func TestInterfacesBenchmark(t *testing.T) {
	if *interfaceClusters == "" {
		t.Skip("not run: run make bench-interfaces")
	}
	checkEachCommandIsTimed(t)
	selected, err := regexp.Compile(*interfaceRows)
	must(t, err)
	sizes := map[string]inputSize{"small": {10, 2, 2}, "large": {*largeTables, *largeUsers, *largeBackups}}
	results, path := &timings{byCluster: map[[2]string]timing{}}, install(t, nil).path
	defer func() {
		t.Logf("small has %s, and large %s:\n%s\nwithout a row: %v", sizes["small"], sizes["large"], results, untimedCommands())
	}()
	for name := range strings.FieldsSeq(*interfaceClusters) {
		t.Run(name, func(t *testing.T) {
			size := sizes[name]
			if min(size.tables, size.users) < 1 || size.backups < 2 {
				t.Fatal("name small or large, with at least one table, one user and two backups")
			}
			f := newFixture(t, name, size, path, results)
			f.setUp()
			for _, row := range f.rows() {
				if selected.MatchString(row.name) {
					f.measureWhenHealthy(row)
				}
			}
		})
	}
}

func checkEachCommandIsTimed(t *testing.T) {
	t.Helper()
	covered := slices.Collect(maps.Keys(untimedCommands()))
	for _, row := range new(fixture).rows() {
		covered = append(covered, row.command)
	}
	var check func(prefix string, parent *cobra.Command)
	check = func(prefix string, parent *cobra.Command) {
		for _, command := range parent.Commands() {
			if !slices.Contains(covered, prefix+command.Name()) {
				t.Fatalf("kubectl mysql %s%s has no row; add one, or a reason to untimedCommands", prefix, command.Name())
			}
			check(prefix+command.Name()+" ", command)
		}
	}
	check("", commands.Command(cli.Tool{}))
}

// measureWhenHealthy ends the run on this cluster if an earlier row has left it broken, or if the time is up.
func (f *fixture) measureWhenHealthy(row timedRow) {
	f.prepare("wait for a healthy cluster before "+row.name, f.isHealthy)
	f.measure(row, *interfaceDeadline)
}

// measure records the time of a row, and reports whether it has succeeded.
func (f *fixture) measure(row timedRow, deadline time.Duration) bool {
	ctx, cancel := context.WithTimeout(f.ctx, deadline)
	defer cancel()
	result, err := row.time(ctx)
	f.results.add(row.name, f.label, result)
	f.t.Logf("%s | %s | %s | %s |", time.Now().Format(time.TimeOnly), f.label, row.name, result)
	if err != nil {
		f.t.Errorf("%s: %v", row.name, err)
	}
	if row.after != nil {
		ctx, cancel := context.WithTimeout(f.t.Context(), cleanupTime)
		defer cancel()
		if err := row.after(ctx); err != nil {
			f.t.Errorf("clean up after %s: %v", row.name, err)
		}
	}
	return err == nil
}

func (row timedRow) time(ctx context.Context) (timing, error) {
	if row.before != nil {
		if err := row.before(ctx); err != nil {
			return timing{failure: "not prepared"}, err
		}
	}
	var times []time.Duration
	for len(times) == 0 || row.repeats && len(times) < 3 {
		began := time.Now()
		if err := row.run(ctx); err != nil && ctx.Err() != nil {
			return timing{failure: fmt.Sprintf("over %.0f s", time.Since(began).Seconds())}, err
		} else if err != nil {
			return timing{failure: "failed"}, err
		}
		times = append(times, time.Since(began))
	}
	slices.Sort(times)
	return timing{took: times[len(times)/2]}, nil
}

// inOrder returns an action that stops at the first error.
func inOrder(actions ...action) action {
	return func(ctx context.Context) error {
		for _, next := range actions {
			if err := next(ctx); err != nil {
				return err
			}
		}
		return nil
	}
}

// until repeats a check, more often than framework.Poll, and returns its last error from before the deadline.
func until(check action) action {
	return func(ctx context.Context) (last error) {
		tick := time.NewTicker(50 * time.Millisecond)
		defer tick.Stop()
		for began := time.Now(); ; tick.Reset(min(max(time.Since(began)/50, 50*time.Millisecond), time.Second)) {
			err := check(ctx)
			if err == nil {
				return nil
			} else if ctx.Err() == nil {
				last = err
			}
			select {
			case <-ctx.Done():
				return errors.Join(ctx.Err(), last)
			case <-tick.C:
			}
		}
	}
}
