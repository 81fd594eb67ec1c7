// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/types"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/activity"
)

const (
	topInterval = 5 * time.Second
	topLimit    = 10
	// topMargin is how much longer than the interval the pod may take to answer.
	topMargin = 45 * time.Second
)

// topOptions are the flags of `top`.
type topOptions struct {
	replica, wide bool
	interval      time.Duration
	limit         int
	sort          string
	since, at     string
}

func topCommand(open opener) *cobra.Command {
	var o topOptions
	command := &cobra.Command{
		Use:   "top NAME [INSTANCE]",
		Short: "Show the costliest queries and the current lock waits",
		Long: `Observe the primary or another instance for a few seconds. Then show the costliest queries of that interval, the
statements that are still running, and the sessions that wait for a lock. Statements are shown without their literals.

LOAD is the statement time per second: 1.00 means that one such statement was running on average. LATENCY, EXAMINED and
SENT are means per execution.

With --since or --at, chart the stored load by wait class instead. Unless you choose an instance, the chart shows
whichever was the primary at each time.`,
		Example: `  kubectl mysql top my-cluster
  kubectl mysql top my-cluster --replica --interval 30s --sort examined --wide
  kubectl mysql top my-cluster --since 3h
  kubectl mysql top my-cluster --at 03:00`,
		Args:              cobra.RangeArgs(1, 2),
		ValidArgsFunction: complete(open, true),
		PreRunE:           func(*cobra.Command, []string) error { return o.check() },
		RunE: onCluster(open, func(ctx context.Context, s session, cluster *mysqlv1.MySQLCluster, args []string) error {
			if o.since+o.at != "" {
				return s.topHistory(ctx, cluster, o, args)
			}
			target, err := shellOptions{replica: o.replica}.target(cluster, args)
			if err != nil {
				return err
			}
			s.progress(fmt.Sprintf("Observing %s for %s.", target.pod.Name, o.interval))
			report, err := askManager[activity.Report](ctx, s, cluster, target.pod.Name, newTopRequest(o.interval+topMargin, "--interval="+o.interval.String()))
			if err != nil {
				return fmt.Errorf("observe %s: %w", target.pod.Name, err)
			}
			s.print(paragraphs(o.render(target.pod.Name, report), o.deadlock(report)))
			return nil
		}),
	}
	flags := command.Flags()
	flags.BoolVar(&o.replica, "replica", false, "Observe a replica.")
	flags.DurationVar(&o.interval, "interval", topInterval, "How long to observe, from 1s to 5m.")
	flags.IntVar(&o.limit, "limit", topLimit, "The maximum number of rows in each table.")
	flags.StringVar(&o.sort, "sort", "load", "The `column` to sort the queries by: "+topOrderNames+".")
	flags.BoolVar(&o.wide, "wide", false, "Show the digests, and up to 512 bytes of each statement.")
	flags.StringVar(&o.since, "since", "", "Chart the load since a `time`: 3h or 2d ago, 03:00 in local time, or an RFC 3339 time.")
	flags.StringVar(&o.at, "at", "", "Chart the load of the 20 minutes around a `time`, in the same form.")
	for _, live := range []string{"interval", "limit", "sort", "wide"} {
		command.MarkFlagsMutuallyExclusive("since", "at", live)
	}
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

// topRequest is the time limit and the flags of one `manager top`.
type topRequest struct {
	timeout time.Duration
	flags   []string
}

func newTopRequest(timeout time.Duration, flags ...string) topRequest {
	return topRequest{timeout: timeout, flags: flags}
}

// askManager runs `manager top` in a pod and decodes its answer.
func askManager[T any](ctx context.Context, s session, c *mysqlv1.MySQLCluster, pod string, q topRequest) (answer T, err error) {
	ctx, cancel := context.WithTimeout(ctx, q.timeout)
	defer cancel()
	var out, complaint bytes.Buffer
	err = s.Exec(ctx, s.flags, types.NamespacedName{Namespace: c.Namespace, Name: pod}, Process{
		Command: append([]string{path.Join(naming.PathBin, naming.BinaryName), "top"}, q.flags...),
		In:      strings.NewReader(""), Out: &out, ErrOut: &complaint,
	})
	if err != nil && ctx.Err() != nil {
		// The buffers may still be written to.
		return answer, fmt.Errorf("the pod did not answer within %s: %w", q.timeout, err)
	}
	switch text := complaint.String(); {
	case err != nil && text != "":
		return answer, errors.New(terminalText(strings.TrimSpace(strings.TrimPrefix(text, "manager:"))))
	case err != nil:
		return answer, err
	}
	if err := json.Unmarshal(out.Bytes(), &answer); err != nil {
		return answer, fmt.Errorf("read the answer: %w", err)
	}
	return answer, nil
}

// askManagers asks several pods at once. It returns the answers that it got, and an error that begins with the names of
// the other pods.
func askManagers[T any](ctx context.Context, s session, c *mysqlv1.MySQLCluster, pods []string, q topRequest) (map[string]T, error) {
	answers, failures := make([]T, len(pods)), make([]error, len(pods))
	var group sync.WaitGroup
	for i, pod := range pods {
		group.Go(func() { answers[i], failures[i] = askManager[T](ctx, s, c, pod, q) })
	}
	group.Wait()
	found := map[string]T{}
	var failed []string
	for i, pod := range pods {
		if failures[i] != nil {
			failed = append(failed, pod)
		} else {
			found[pod] = answers[i]
		}
	}
	if len(failed) > 0 {
		return found, fmt.Errorf("%s: %w", strings.Join(failed, ", "), cmp.Or(failures...))
	}
	return found, nil
}
