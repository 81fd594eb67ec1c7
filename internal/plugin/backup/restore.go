// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// restoreOptions are the flags of the restore command.
type restoreOptions struct {
	waitOptions
	tableOptions
	point        mysqlv1.RecoveryTarget
	backup, to   string
	mysqlVersion string
	latest, yes  bool
}

// RestoreCommand returns `kubectl mysql restore`.
func RestoreCommand(open cli.Opener) *cobra.Command {
	var o restoreOptions
	command := &cobra.Command{
		Use:   "restore NAME",
		Short: "Restore tables into a running cluster, or a whole cluster",
		Long: `Restore a cluster to a time, a transaction, a backup or the latest point, and show the progress.

With --table or --database, only those are restored, into the running cluster. Nothing is overwritten: give one that
still exists another name with --as.

Otherwise the data of the cluster is replaced. The cluster keeps running until the restored data has been verified,
and then every instance is restarted. With --to, a new cluster is created and the source is not changed. The new
cluster has the source's spec, except for spec.backup, spec.import and deletionPolicy. It gets the MySQL series
of the target. After an upgrade, finding that out needs permission to exec into the archiver's pod.

--backup alone restores the end of that backup. With --time, --gtid or --before-gtid it selects the backup to start
from. Interrupting the command does not stop the restore.

If restored tables may differ from their originals, the restore waits. The command then names them, prints the command
that accepts them, and exits with an error, also with --yes.`,
		Example: `  kubectl mysql restore my-cluster --time 2026-12-01T10:15:00Z
  kubectl mysql restore my-cluster --before-gtid 3e11fa47-71ca-11e1-9e33-c80aa9429562:1042 --yes
  kubectl mysql restore my-cluster --latest --to my-copy
  kubectl mysql restore my-cluster --table shop.invoices --time 2026-12-01T10:15:00Z --as shop.invoices_restored`,
		PreRunE: o.forwardImpersonation,
	}
	command.RunE = open.OnCluster(func(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, _ []string) error {
		if err := o.check(command.Flags()); err != nil {
			return err
		}
		return restore(ctx, s, c, o)
	})
	flags := command.Flags()
	flags.StringVar(&o.point.Time, "time", "", "Restore the transactions committed up to this RFC 3339 time.")
	flags.StringVar(&o.point.GTID, "gtid", "", "Restore up to and including this transaction (UUID:NUMBER).")
	flags.StringVar(&o.point.BeforeGTID, "before-gtid", "", "Restore up to, but not including, this transaction.")
	flags.StringVar(&o.backup, "backup", "", "Restore this MySQLBackup.")
	flags.BoolVar(&o.latest, "latest", false, "Restore the latest point in the cluster's storage path.")
	flags.StringVar(&o.to, "to", "", "Create a new cluster with this name instead of restoring in place.")
	flags.StringVar(&o.mysqlVersion, "version", "", "With --to, the version of the new cluster. The default is that of the target.")
	flags.BoolVarP(&o.yes, "yes", "y", false, "Do not ask for confirmation.")
	o.addFlags(flags)
	o.addTableFlags(flags)
	command.MarkFlagsMutuallyExclusive("to", "table")
	command.MarkFlagsMutuallyExclusive("to", "database")
	command.MarkFlagsMutuallyExclusive("time", "gtid", "before-gtid", "latest")
	command.MarkFlagsMutuallyExclusive("backup", "latest")
	return command
}

func (o *restoreOptions) check(flags *pflag.FlagSet) error {
	// An unset shell variable must not turn --to into an in-place restore, or a target into another point.
	for _, name := range []string{"time", "gtid", "before-gtid", "backup", "to", "as", "version"} {
		if flag := flags.Lookup(name); flag.Changed && flag.Value.String() == "" {
			return fmt.Errorf("--%s is empty; give it a value or omit it", name)
		}
	}
	if o.mysqlVersion != "" && o.to == "" {
		return errors.New("--version needs --to")
	}
	if o.target() == nil && o.backup == "" && !o.latest {
		return errors.New("choose what to restore with --time, --gtid, --before-gtid, --backup or --latest")
	}
	if _, err := time.Parse(time.RFC3339Nano, o.point.Time); err != nil && o.point.Time != "" {
		return fmt.Errorf("--time %q is not an RFC 3339 time with a time zone, such as 2026-12-01T10:15:00Z", o.point.Time)
	}
	return nil
}

func (o *restoreOptions) target() *mysqlv1.RecoveryTarget {
	if o.point == (mysqlv1.RecoveryTarget{}) {
		return nil
	}
	return new(o.point)
}

func (o *restoreOptions) backupRef() *mysqlv1.ObjectReference {
	if o.backup == "" {
		return nil
	}
	return &mysqlv1.ObjectReference{Name: o.backup}
}

// describe names the point to restore.
func (o *restoreOptions) describe() string {
	switch {
	case o.point.Time != "":
		return "the state at " + o.point.Time
	case o.point.GTID != "":
		return "the state after transaction " + o.point.GTID
	case o.point.BeforeGTID != "":
		return "the state before transaction " + o.point.BeforeGTID
	case o.backup != "":
		return "backup " + o.backup
	}
	return "the latest point in its storage path"
}

func restore(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, o restoreOptions) error {
	if err := checkBackup(ctx, s, o.backup); err != nil {
		return err
	}
	if o.selectsTables() {
		return restoreTables(ctx, s, c, o)
	}
	if len(o.shareWith) > 0 {
		return errors.New("--share-with needs --table or --database")
	}
	if o.to != "" {
		return restoreToNewCluster(ctx, s, c, o)
	}
	restore := &mysqlv1.MySQLRestore{ObjectMeta: newObjectMeta(s, c, ""), Spec: mysqlv1.MySQLRestoreSpec{
		MySQLClusterRef: mysqlv1.ClusterReference{Name: c.Name}, BackupRef: o.backupRef(), Target: o.target(),
	}}
	if !o.yes {
		// The dry run reports invalid input before the user is asked to confirm it.
		if err := s.API.Create(ctx, restore.DeepCopy(), client.DryRunAll); err != nil {
			return fmt.Errorf("create MySQLRestore: %w", err)
		}
		warning := fmt.Sprintf("This replaces all data of %s/%s with %s.\n"+
			"Later writes are undone, and the cluster is unavailable while its instances restart. "+
			"To keep it as it is, use --to NEW.", c.Namespace, c.Name, o.describe())
		if !s.Confirm(warning, c.Name) {
			return fmt.Errorf("nothing was restored: type %s to confirm, or use --yes", c.Name)
		}
	}
	return start(ctx, s, o.waitOptions, operation{
		kind: "MySQLRestore", object: restore,
		state: func() operationState {
			state := phaseState(restore.Status.Phase, restore.Status.Progress, restore.Status.Conditions)
			state.result = fmt.Sprintf("Restored %s to %s.", c.Name, o.describe())
			if state.phase == mysqlv1.OperationCompleted && s.API.Get(ctx, client.ObjectKeyFromObject(c), c) == nil {
				state.result += restoreWarning(c)
			}
			return state
		},
	})
}

// restoreWarning returns a further line for the result of a restore, if it has a warning.
func restoreWarning(c *mysqlv1.MySQLCluster) string {
	if r := c.Status.Restore; r != nil && r.Point != nil && r.Point.Warning != "" {
		return "\nWarning: " + r.Point.Warning + "."
	}
	return ""
}

// checkBackup fails for a backup that can never be restored. The operator waits for one that is still running.
func checkBackup(ctx context.Context, s cli.Session, name string) error {
	if name == "" {
		return nil
	}
	const advice = "choose another from `kubectl mysql backups`"
	var backup mysqlv1.MySQLBackup
	switch err := s.API.Get(ctx, s.Key(name), &backup); {
	case err != nil:
		return fmt.Errorf("read MySQLBackup %s: %w", name, err)
	case backup.Status.Phase == mysqlv1.OperationFailed:
		return fmt.Errorf("backup %s failed and has no data; %s", name, advice)
	case meta.IsStatusConditionTrue(backup.Status.Conditions, string(mysqlv1.ConditionExpired)):
		return fmt.Errorf("backup %s has expired and its data is deleted or missing; %s", name, advice)
	}
	return nil
}
