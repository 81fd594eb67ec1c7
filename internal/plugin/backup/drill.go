// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// DrillCommand returns `kubectl mysql drill`.
func DrillCommand(open cli.Opener) *cobra.Command {
	var timeout time.Duration
	command := &cobra.Command{
		Use:   "drill NAME",
		Short: "Test a restore of the latest point",
		Long: `Restore the latest point from the storage path on a temporary server, and check every table. The cluster is not
affected.

The command fails if the drill does. Interrupting it does not stop the drill.`,
		Example: "  kubectl mysql drill my-cluster",
		RunE: open.OnCluster(func(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, _ []string) error {
			return drill(ctx, s, c, timeout)
		}),
	}
	command.Flags().DurationVar(&timeout, "timeout", 24*time.Hour, "How long to wait for the result; 0 returns immediately.")
	return command
}

func backupStatus(c *mysqlv1.MySQLCluster) mysqlv1.ClusterBackupStatus {
	return ptr.Deref(c.Status.Backup, mysqlv1.ClusterBackupStatus{})
}

func drill(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, timeout time.Duration) error {
	before := backupStatus(c)
	if _, enabled := spec.ForCluster(c); !enabled {
		return errors.New(c.Name + " has no backups; set spec.backup")
	} else if before.LastSuccessfulTime == nil {
		return errors.New(c.Name + " has no backup yet; take one with: " + cli.CommandOn(c, "backup"))
	} else if err := cli.CheckAnswers(c); err != nil {
		return err
	}
	requested := slices.MaxFunc([]time.Time{s.Clock.Now(), spec.TimeOf(before.LastVerifyScheduleTime).Add(time.Second)}, time.Time.Compare).Truncate(time.Second)
	if err := s.Annotate(ctx, c, naming.AnnotationDrill, requested.UTC().Format(time.RFC3339)); err != nil || !s.Waits(timeout, "a drill") {
		return err
	}
	var result metav1.Condition
	show := s.ProgressPrinter()
	err := s.Watch(ctx, c, timeout, func(_ context.Context, now *mysqlv1.MySQLCluster) (bool, error) {
		if spec.TimeOf(backupStatus(now).LastVerifyScheduleTime).Before(requested) {
			before = backupStatus(now)
			show(cli.JoinPresent(": ", "Waiting for the drill to start", problemOf(now)), "")
			return false, nil
		}
		show("The drill is running.", "")
		result = cli.Condition(now, mysqlv1.ConditionBackupVerified)
		return result.Status != metav1.ConditionUnknown || !backupStatus(now).LastVerifiedTime.Equal(before.LastVerifiedTime), nil
	})
	switch {
	case err != nil:
		return fmt.Errorf("stopped waiting, but the request stays; its result is in the condition BackupVerified: %w", err)
	case result.Status == metav1.ConditionFalse:
		return errors.New("the drill failed: " + cli.TerminalText(result.Message))
	case result.Status != metav1.ConditionTrue:
		return errors.New("the drill has ended, but the newest full backup is missing or suspect; see: " + cli.CommandOn(c, "backups"))
	}
	s.Print("The drill succeeded: " + cli.TerminalText(result.Message) + ".")
	return nil
}

// problemOf returns what keeps backups from working, or "".
func problemOf(c *mysqlv1.MySQLCluster) string {
	if backedUp := cli.Condition(c, mysqlv1.ConditionBackedUp); backedUp.Status == metav1.ConditionFalse {
		return cli.TerminalText(backedUp.Message)
	}
	return ""
}
