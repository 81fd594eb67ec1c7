// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/types"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/activity"
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

const (
	topInterval = 5 * time.Second
	topLimit    = 10
	// topMargin is how much longer than the interval the pod may take to answer.
	topMargin = 45 * time.Second
	// unknownCommand is in the error of every release of the manager binary that has no command top.
	unknownCommand = "sub-command"
)

// topOptions are the flags of `top`.
type topOptions struct {
	replica, wide bool
	interval      time.Duration
	limit         int
	sort          string
}

func topCommand(open opener) *cobra.Command {
	var o topOptions
	command := &cobra.Command{
		Use:   "top NAME [INSTANCE]",
		Short: "Show the costliest queries and the current lock waits",
		Long: `Observe the primary or another instance for a few seconds. Then show the costliest queries of that interval, the
statements that are still running, and the sessions that wait for a lock. Statements are shown without their literals.

LOAD is the statement time per second: 1.00 means that one such statement was running on average. LATENCY, EXAMINED and
SENT are means per execution.`,
		Example: `  kubectl mysql top my-cluster
  kubectl mysql top my-cluster --replica --interval 30s --sort examined --wide`,
		Args:              cobra.RangeArgs(1, 2),
		ValidArgsFunction: complete(open, true),
		PreRunE:           func(*cobra.Command, []string) error { return o.check() },
		RunE: onCluster(open, func(ctx context.Context, s session, cluster *mysqlv1.MySQLCluster, args []string) error {
			target, err := shellOptions{replica: o.replica}.target(cluster, args)
			if err != nil {
				return err
			}
			s.progress(fmt.Sprintf("Observing %s for %s.", target.pod.Name, o.interval))
			report, err := s.observe(ctx, cluster.Name, target.pod, o.interval)
			if err != nil {
				return err
			}
			s.print(o.render(target.pod.Name, report))
			return nil
		}),
	}
	flags := command.Flags()
	flags.BoolVar(&o.replica, "replica", false, "Observe a replica.")
	flags.DurationVar(&o.interval, "interval", topInterval, "How long to observe, from 1s to 5m.")
	flags.IntVar(&o.limit, "limit", topLimit, "The maximum number of rows in each table.")
	flags.StringVar(&o.sort, "sort", "load", "The `column` to sort the queries by: "+topOrderNames+".")
	flags.BoolVar(&o.wide, "wide", false, "Show the digests, and up to 512 bytes of each statement.")
	return command
}

func (o topOptions) check() error {
	switch {
	case o.interval < activity.MinInterval || o.interval > activity.MaxInterval:
		return errors.New("--interval must be between 1s and 5m")
	case o.limit < 1:
		return errors.New("--limit must be at least 1")
	case topOrders()[o.sort] == nil:
		return fmt.Errorf("cannot sort by %q; use %s", o.sort, topOrderNames)
	}
	return nil
}

// observe runs `manager top` in a pod.
func (s session) observe(ctx context.Context, cluster string, pod types.NamespacedName, interval time.Duration) (report activity.Report, err error) {
	ctx, cancel := context.WithTimeout(ctx, interval+topMargin)
	defer cancel()
	var out, complaint bytes.Buffer
	err = s.Exec(ctx, s.flags, pod, Process{
		Command: []string{path.Join(naming.PathBin, naming.BinaryName), "top", "--interval=" + interval.String()},
		In:      strings.NewReader(""), Out: &out, ErrOut: &complaint,
	})
	if err != nil && ctx.Err() != nil {
		// The buffers may still be written to.
		return report, fmt.Errorf("%s did not answer; run `kubectl mysql why` for its state: %w", pod.Name, err)
	}
	switch {
	case strings.Contains(complaint.String(), unknownCommand):
		return report, fmt.Errorf("%s runs the instance manager of an earlier release; update it with `kubectl mysql restart -n %s %s`", pod.Name, pod.Namespace, cluster)
	case err != nil && complaint.Len() > 0:
		return report, fmt.Errorf("observe %s: %s", pod.Name, terminalText(strings.TrimSpace(strings.TrimPrefix(complaint.String(), "manager:"))))
	case err != nil:
		return report, fmt.Errorf("observe %s: %w", pod.Name, err)
	}
	if err := json.Unmarshal(out.Bytes(), &report); err != nil {
		return report, fmt.Errorf("read the report of %s: %w", pod.Name, err)
	}
	return report, nil
}
