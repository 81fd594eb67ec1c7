// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// ListCommand returns `kubectl mysql backups`.
func ListCommand(open cli.Opener) *cobra.Command {
	return &cobra.Command{
		Use:   "backups [NAME]",
		Short: "List backups and the recoverable range",
		Long: `List the MySQLBackups and the recoverable range of one cluster, or of every cluster in the namespace.

The end of the range is updated at most once a minute, so the binlog archive is usually ahead of it. The backups of a
deleted cluster are listed for as long as their MySQLBackups exist.

RESTORE TIME estimates how long a Job needs to restore the latest point, at the speed of the last drill or restore. It
does not include starting pods, or cloning the instances afterwards.`,
		Example: "  kubectl mysql backups my-cluster -n shop",
		RunE:    open.Run(listBackups),
	}
}

// listBackups prints the backups of the named cluster, or of all clusters if the name is empty.
func listBackups(ctx context.Context, s cli.Session, args []string) error {
	name := strings.Join(args, "")
	var backups mysqlv1.MySQLBackupList
	if err := s.API.List(ctx, &backups, client.InNamespace(s.Namespace)); err != nil {
		return fmt.Errorf("list MySQLBackups: %w", err)
	}
	// For one cluster, the others only add the timing of restores from it, so the permission to list them is optional.
	var all mysqlv1.MySQLClusterList
	if err := s.API.List(ctx, &all, client.InNamespace(s.Namespace)); err != nil && name == "" {
		return fmt.Errorf("list MySQLClusters: %w", err)
	}
	clusters := all.Items
	if name != "" {
		clusters = nil
		backups.Items = slices.DeleteFunc(backups.Items, func(b mysqlv1.MySQLBackup) bool {
			return b.Spec.MySQLClusterRef.Name != name
		})
		switch cluster, err := s.Cluster(ctx, name); {
		case err == nil:
			clusters = append(clusters, *cluster)
		case len(backups.Items) == 0 || client.IgnoreNotFound(err) != nil:
			return err
		}
	}
	s.Print(cli.Paragraphs(backupsTable(backups.Items), rangesTable(clusters, all.Items, &backups)))
	return nil
}

func backupsTable(backups []mysqlv1.MySQLBackup) string {
	if len(backups) == 0 {
		return "No MySQLBackups found."
	}
	slices.SortFunc(backups, func(a, b mysqlv1.MySQLBackup) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	rows := [][]string{{"NAME", "CLUSTER", "TYPE", "PHASE", "SIZE", "FINISHED", "PATH", "MESSAGE"}}
	for _, b := range backups {
		phase, message := cmp.Or(b.Status.Phase, mysqlv1.OperationPending), backupWarning(&b)
		if phase != mysqlv1.OperationCompleted {
			message = phaseState(b.Status.Phase, b.Status.Progress, b.Status.Conditions).message
		}
		if suspect := meta.FindStatusCondition(b.Status.Conditions, string(mysqlv1.ConditionSuspect)); suspect != nil {
			phase, message = mysqlv1.OperationPhase(suspect.Type), suspect.Message
		}
		if meta.IsStatusConditionTrue(b.Status.Conditions, string(mysqlv1.ConditionExpired)) {
			phase = mysqlv1.OperationPhase(mysqlv1.ConditionExpired)
		}
		rows = append(rows, []string{
			b.Name, b.Spec.MySQLClusterRef.Name, string(b.Spec.BackupType), string(phase), b.Status.Size,
			cli.Timestamp(b.Status.CompletionTime), string(cmp.Or(b.Status.BackupPath, b.Spec.BackupPath)),
			strings.Join(strings.Fields(message), " "),
		})
	}
	return cli.Columns(rows)
}

func rangesTable(clusters, all []mysqlv1.MySQLCluster, backups *mysqlv1.MySQLBackupList) string {
	rows := [][]string{{"CLUSTER", "RECOVERABLE RANGE", "RESTORE TIME"}}
	for i := range clusters {
		c := &clusters[i]
		rows = append(rows, []string{c.Name, cmp.Or(recoverableRange(c), "none"), restoreTime(c, all, spec.BackupsOf(backups, c.Name))})
	}
	return cli.Table(rows)
}

// recoverableRange is empty if the cluster reports none.
func recoverableRange(c *mysqlv1.MySQLCluster) string {
	b := c.Status.Backup
	if b == nil || b.RecoverableFrom == nil || b.RecoverableTo == nil {
		return ""
	}
	return cli.Timestamp(b.RecoverableFrom) + " to " + cli.Timestamp(b.RecoverableTo)
}

// StatusRows returns the lines of the status command about backups and a restore in progress.
func StatusRows(c *mysqlv1.MySQLCluster) [][]string {
	rows := [][]string{{"Backup:", backupSummary(c)}}
	if r := c.Status.Restore; r != nil && r.Step != mysqlv1.RestoreDone && r.Step != mysqlv1.RestoreFailed {
		rows = append(rows, []string{"Restore:", RestoreProgress(r)})
	}
	return rows
}

func backupSummary(c *mysqlv1.MySQLCluster) string {
	status := backupStatus(c)
	var parts []string
	if _, enabled := spec.ForCluster(c); !enabled {
		parts = append(parts, "not configured (spec.backup)")
	} else if status.LastSuccessfulTime == nil {
		parts = append(parts, "none yet")
	}
	if status.LastSuccessfulTime != nil {
		parts = append(parts, "last "+cli.Timestamp(status.LastSuccessfulTime))
	}
	if status.NextScheduleTime != nil {
		parts = append(parts, "next "+cli.Timestamp(status.NextScheduleTime))
	}
	if status.LastVerifiedTime != nil {
		parts = append(parts, "last drill "+cli.Timestamp(status.LastVerifiedTime))
	}
	if span := recoverableRange(c); span != "" {
		parts = append(parts, "recoverable from "+span)
	}
	return strings.Join(parts, ", ")
}
