// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/history/listing"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	historyLimit = 20
	// archiverTask is the value of naming.LabelTask on the archiver's pod.
	archiverTask = "archive"
)

// historyOptions are the flags of `history`.
type historyOptions struct {
	table, database, since, until string
	limit                         int
}

func historyCommand(open opener) *cobra.Command {
	var o historyOptions
	command := &cobra.Command{
		Use:   "history NAME",
		Short: "Find the transaction that dropped a table or changed many rows",
		Long: `Search the binlog archive. DDL and other statements are listed first, newest first. The largest row changes follow, each
with the rows that one transaction inserted, updated or deleted in one table. Pass a GTID to restore --before-gtid.

Row values and the text of statements are never shown. The search runs in the archiver's pod, so it needs permission
to exec into pods.`,
		Example: `  kubectl mysql history my-cluster --table shop.invoices --since 2h
  kubectl mysql history my-cluster --database shop --since 2026-12-01T10:00:00Z --until 2026-12-01T11:00:00Z`,
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: complete(open, false),
		RunE: onCluster(open, func(ctx context.Context, s session, c *mysqlv1.MySQLCluster, _ []string) error {
			query, err := o.query(s.Clock.Now())
			if err != nil {
				return err
			}
			return s.history(ctx, c, query)
		}),
	}
	flags := command.Flags()
	flags.StringVar(&o.table, "table", "", "Show only the changes of this table, as DATABASE.TABLE. Put a name that has a dot in backticks.")
	flags.StringVar(&o.database, "database", "", "Show only the changes in this database.")
	flags.StringVar(&o.since, "since", "24h", "The start of the period: a duration such as 2h or 7d, or an RFC 3339 time.")
	flags.StringVar(&o.until, "until", "", "The end of the period, in the same form. The default is the end of the archive.")
	flags.IntVar(&o.limit, "limit", historyLimit, "The maximum number of statements, and of row changes.")
	command.MarkFlagsMutuallyExclusive("table", "database")
	return command
}

func (o historyOptions) query(now time.Time) (q listing.Query, err error) {
	q = listing.Query{Limit: o.limit}
	if o.limit < 1 || o.limit > listing.MaxLimit {
		return q, fmt.Errorf("--limit must be between 1 and %d", listing.MaxLimit)
	}
	if q.Database, q.Table, err = o.object(); err != nil {
		return q, err
	}
	if q.Since, err = pastTime("--since", o.since, now); err != nil || o.until == "" {
		return q, err
	}
	if q.Until, err = pastTime("--until", o.until, now); err == nil && q.Until.Before(q.Since) {
		err = errors.New("--until is before --since, which defaults to 24h")
	}
	return q, err
}

// object returns the database and the table that the flags name.
func (o historyOptions) object() (database, table string, err error) {
	switch name := splitName(o.table + o.database); {
	case o.table != "" && len(name) == 2:
		return name[0], name[1], nil
	case o.table != "":
		return "", "", fmt.Errorf("--table %q is not DATABASE.TABLE; put a name that contains a dot in backticks", o.table)
	case len(name) == 1:
		return name[0], "", nil
	case o.database != "":
		return "", "", fmt.Errorf("--database %q is not one name; put a name that contains a dot in backticks", o.database)
	}
	return "", "", nil
}

// pastTime reads a time, or a duration before now.
func pastTime(flag, text string, now time.Time) (time.Time, error) {
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return at, nil
	}
	if days, err := strconv.ParseUint(strings.TrimSuffix(text, "d"), 10, 16); err == nil && strings.HasSuffix(text, "d") {
		return now.UTC().AddDate(0, 0, -int(days)), nil
	}
	if ago, err := time.ParseDuration(text); err == nil && ago >= 0 {
		return now.Add(-ago), nil
	}
	return time.Time{}, fmt.Errorf("%s %q is neither a duration such as 2h or 7d nor a time such as 2026-12-01T10:15:00Z", flag, text)
}

func (s session) history(ctx context.Context, c *mysqlv1.MySQLCluster, query listing.Query) error {
	pod, err := s.archiverPod(ctx, c)
	if err != nil {
		return err
	}
	s.progress("Searching the binlog archive since " + query.Since.UTC().Format(time.RFC3339) + ".")
	found, err := s.searchArchive(ctx, pod, query)
	if err != nil {
		return err
	}
	if archived := condition(c, mysqlv1.ConditionBinlogsArchived); archived.Status == metav1.ConditionFalse {
		found.Warnings = append(found.Warnings, "recent changes may be missing: "+archived.Message)
	}
	if len(found.Statements)+len(found.RowChanges) > 0 {
		s.print(renderHistory(found))
	}
	s.progress(historySummary(found))
	for _, warning := range found.Warnings {
		s.progress("Warning: " + terminalText(warning) + ".")
	}
	return nil
}

func (s session) archiverPod(ctx context.Context, c *mysqlv1.MySQLCluster) (client.ObjectKey, error) {
	if settings, enabled := spec.ForCluster(c); !enabled || settings.BinlogArchive == mysqlv1.BinlogArchiveDisabled {
		return client.ObjectKey{}, fmt.Errorf("%s has no binlog archive; set spec.backup, and leave binlogArchive enabled", c.Name)
	}
	var pods corev1.PodList
	archiver := client.MatchingLabels{naming.LabelBackupOf: c.Name, naming.LabelTask: archiverTask}
	if err := s.api.List(ctx, &pods, client.InNamespace(c.Namespace), archiver); err != nil {
		return client.ObjectKey{}, fmt.Errorf("find the archiver of %s: %w", c.Name, err)
	}
	i := slices.IndexFunc(pods.Items, func(p corev1.Pod) bool { return p.Status.Phase == corev1.PodRunning && p.DeletionTimestamp == nil })
	if i < 0 {
		return client.ObjectKey{}, fmt.Errorf("the archiver of %s, which does the search, is not running; "+
			"run `kubectl mysql why -n %s %s` for the cause", c.Name, c.Namespace, c.Name)
	}
	return client.ObjectKeyFromObject(&pods.Items[i]), nil
}

// searchArchive runs `manager history` in the archiver's pod. Its input stays open for as long as the answer is wanted.
func (s session) searchArchive(ctx context.Context, pod client.ObjectKey, query listing.Query) (found listing.Listing, err error) {
	request, err := json.Marshal(query)
	if err != nil {
		return found, fmt.Errorf("encode the query: %w", err)
	}
	held, release := io.Pipe()
	defer func() { _ = release.Close() }() // it never fails
	var out, complaint bytes.Buffer
	err = s.Exec(ctx, s.flags, pod, Process{
		Container: naming.ContainerTask, Command: []string{"/" + naming.BinaryName, listing.Command},
		In: io.MultiReader(bytes.NewReader(request), held), Out: &out, ErrOut: &complaint,
	})
	switch {
	case ctx.Err() != nil: // the buffers may still be written to
		return found, fmt.Errorf("search the archive in %s: %w", pod.Name, ctx.Err())
	case err != nil && complaint.Len() > 0:
		return found, errors.New(terminalText(strings.TrimSpace(strings.TrimPrefix(complaint.String(), "manager:"))))
	case err != nil:
		return found, fmt.Errorf("search the archive in %s: %w", pod.Name, err)
	}
	if err := json.Unmarshal(out.Bytes(), &found); err != nil {
		return found, fmt.Errorf("read the answer of %s: %w", pod.Name, err)
	}
	return found, nil
}
