// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rehearsal"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/upgrade"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/wayback"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/inspect"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// ownBackupMaxAge is how old the user's backup of a single instance may be when its upgrade begins.
const ownBackupMaxAge = 24 * time.Hour

// inspectorSource is implemented by Instances that can check a change.
type inspectorSource interface{ Inspector() inspect.Client }

// Inspector implements inspectorSource.
func (p *Pool) Inspector() inspect.Client { return p.pool } //nolint:ireturn // tests replace it

// inspected returns the members that can be asked about a revision.
func (r *Reconciler) inspected(s *scope, to string) inspect.Cluster {
	c, primary := inspect.Cluster{Cache: &r.preflights, Now: s.now, Revision: to}, s.ha().Primary
	if source, can := r.Instances.(inspectorSource); can {
		c.Client, c.Settled = source.Inspector(), s.serves(primary) && !s.changesPrimary()
	}
	replicas := slices.DeleteFunc(slices.Clone(s.names()), func(name string) bool { return name == primary })
	for _, name := range slices.Concat([]string{primary}, replicas) {
		if s.serves(name) {
			reported := s.observations[name].Snapshot
			server, _ := version.ParseMySQL(reported.GetMysqlVersion()) // zero if it is unknown
			c.Members = append(c.Members, inspect.Member{
				Key: s.state().Key(name), Version: server, Process: reported.GetServer().GetStartId(),
				Updated: server != (version.MySQL{}) && s.podRevision(name) == to,
			})
		}
	}
	return c
}

// inspectChange checks the change from the last good revision to that of the spec: the running instances before it
// begins, and then each upgraded replica until the point of no return.
func (r *Reconciler) inspectChange(ctx context.Context, s *scope, from, to revision.Revision) rollout.Checks {
	was, _ := validation.RequestedVersion(&from.Apply(s.cluster).Spec) // zero if it is unknown
	target, known := validation.RequestedVersion(&to.Apply(s.cluster).Spec)
	data, cluster := s.versionView().Floor(), r.inspected(s, to.Name)
	known = known && data != (version.MySQL{}) // otherwise the instances protect their data
	if !s.progress().AwaitsPreflight() {
		return checkReplicas(ctx, s, cluster, to)
	}
	found := preflight(ctx, s, cluster, from, to)
	checks := found.Checks()
	if found.AwaitsRehearsal() && found.Rehearsal.Start != nil {
		if err := startRehearsal(ctx, r.Client, s, found.Rehearsal.Start); err != nil {
			logr.FromContextOrDiscard(ctx).Info("Failed to start the rehearsal", naming.LogReason, err.Error()) // the next reconcile does
		}
	}
	if found.Passed() && known && isIrreversible(s, was, target) {
		backup := r.backupFirst(ctx, s, target)
		backup.Warning = checks.Warning
		return backup
	}
	return checks
}

// startRehearsal stores the rehearsal that package upgradecheck then runs. It does not begin while there is a blocker,
// because its result would be outdated by the fix.
func startRehearsal(ctx context.Context, c client.StatusClient, s *scope, start *mysqlv1.RehearsalStatus) error {
	updated := s.cluster.DeepCopy()
	updated.Status.Rehearsal = start
	err := kube.StoreStatus(ctx, c, naming.OwnerRehearsal, s.cluster, updated)
	if err == nil {
		s.cluster = updated
	}
	return err
}

// isIrreversible reports whether a change of version needs a backup first. The patch releases of MySQL 8.0 can use the
// data as it is, but a single instance cannot return from them. was is zero if it is unknown.
func isIrreversible(s *scope, was, target version.MySQL) bool {
	data := s.versionView().Floor()
	return !target.Opens(data) || was != (version.MySQL{}) && was.Opens(data) && !was.Opens(target) && len(s.names()) == 1
}

// preflight checks the settings of a revision and, for an upgrade to the next series, the data.
func preflight(ctx context.Context, s *scope, cluster inspect.Cluster, from, to revision.Revision) *inspect.Findings {
	ctx, cancel := context.WithTimeout(ctx, inspect.Timeout)
	defer cancel()
	found, data := &inspect.Findings{}, s.versionView().Floor()
	change := upgrade.SettingsChange{
		Series: data.Series(),
		From:   mycnf.Merge(from.Spec.MySQL.Config, from.Spec.MySQL.MyCnf), To: mycnf.Merge(to.Spec.MySQL.Config, to.Spec.MySQL.MyCnf),
	}
	if target, known := validation.RequestedVersion(&to.Apply(s.cluster).Spec); known && data != (version.MySQL{}) && !target.Opens(data) {
		if refusal := upgradeRefusal(s, from, data, target); refusal != "" {
			return &inspect.Findings{Blockers: []string{refusal}}
		}
		change.Series = ""
		facts := upgrade.Facts{From: data, To: target, Config: change.To, Removed: mycnf.Removed, Components: to.Spec.MySQL.Components}
		cluster.Upgrade(ctx, facts, found)
		found.Rehearsal = rehearsal.Judge(s.cluster, s.now)
	}
	cluster.Settings(ctx, change, found)
	found.AwaitAcceptance(s.cluster, validation.Series(&s.cluster.Spec))
	return found
}

// upgradeRefusal returns why the spec alone rules out an upgrade, or "".
func upgradeRefusal(s *scope, from revision.Revision, data, target version.MySQL) string {
	if err := version.CheckChange(data, target); err != nil {
		return err.Error()
	}
	if _, known := validation.RequestedVersion(&from.Apply(s.cluster).Spec); !known {
		return fmt.Sprintf("the previous image does not identify its MySQL version: "+
			"revert the image, set spec.version to %s, and upgrade when that has been applied", data)
	}
	return ""
}

// checkReplicas checks the upgraded replicas. While the user restarts the instances nothing is rolled back, so a defect
// is a warning.
func checkReplicas(ctx context.Context, s *scope, cluster inspect.Cluster, to revision.Revision) rollout.Checks {
	data := s.versionView().Floor()
	if data == (version.MySQL{}) || s.progress().Failed != "" {
		return rollout.Checks{}
	}
	ctx, cancel := context.WithTimeout(ctx, inspect.Timeout)
	defer cancel()
	checks := rollout.Checks{Replica: cluster.Replicas(ctx, data, to.Spec.MySQL.Components)}
	if checks.Replica.Failed != "" && isManual(s) && !s.progress().Requested {
		checks.Warning = new("do not restart the primary, but revert the version: " + checks.Replica.Failed)
	}
	return checks
}

func isManual(s *scope) bool { return s.cluster.Spec.UpdateStrategy.Mode == mysqlv1.UpdateManual }

// supersedingRevision returns the revision of the primary if it must take the place of the last good one, or "".
func supersedingRevision(s *scope) string {
	own, good := s.podRevision(s.ha().Primary), s.progress().LastGood
	if own == good {
		return ""
	}
	if !s.versionView().Supersedes(wayback.VersionOf(s.cluster, own), wayback.VersionOf(s.cluster, good)) {
		return ""
	}
	return own
}

func (s *scope) podRevision(name string) string {
	if pod := s.pods[name]; pod != nil {
		return pod.Annotations[naming.AnnotationRevision]
	}
	return ""
}

// upgradeApproved reports whether an instance has the series that the spec requests, through an update that has not
// failed. A revision reaches the pod template only after its preflight.
func (s *scope) upgradeApproved(name string, server version.MySQL) bool {
	p := s.progress()
	return p.LastGood != "" && p.Revision == revision.Of(s.cluster).Name && s.podRevision(name) == p.Goal() &&
		p.Goal() == p.Revision && p.Goal() != p.LastGood && validation.Series(&s.cluster.Spec) == server.Series()
}

// backupFirst holds the update until the backup that it requires exists.
func (r *Reconciler) backupFirst(ctx context.Context, s *scope, target version.MySQL) rollout.Checks {
	checks, err := r.requireBackup(ctx, s, target)
	if err != nil {
		checks.Gate = err.Error()
	}
	if isManual(s) {
		checks.PreflightPending = checks.Gate // no gate holds back the user's restarts
	}
	return checks
}

// requireBackup takes a backup as the last step before the upgrade, if the cluster has backup settings.
func (r *Reconciler) requireBackup(ctx context.Context, s *scope, target version.MySQL) (rollout.Checks, error) {
	settings, enabled := spec.ForCluster(s.cluster)
	if !enabled {
		return r.requireOwnBackup(ctx, s)
	}
	// The generation makes a later attempt take its own backup.
	hash := naming.ShortHash(string(s.cluster.UID), strconv.FormatInt(s.cluster.Generation, 10))
	backup := spec.NewBackup(s.cluster.Namespace, naming.WithSuffix(s.cluster.Name, "upgrade-"+hash), s.cluster.Name, naming.TriggerAutomatic)
	backup.Spec.RetentionDays = settings.RetentionDays
	err := r.Client.Get(ctx, client.ObjectKeyFromObject(backup), backup)
	due := s.progress().WaitingFor == rollout.WaitPrerequisite || isManual(s)
	if apierrors.IsNotFound(err) && due {
		if err = r.Client.Create(ctx, backup, client.FieldOwner(naming.OwnerCluster)); err == nil {
			s.found.events = append(s.found.events, events.BackupCreated(backup.Name, "the upgrade to MySQL "+target.Series()+" waits for it"))
		}
	}
	if client.IgnoreNotFound(client.IgnoreAlreadyExists(err)) != nil {
		return rollout.Checks{}, fmt.Errorf("create MySQLBackup %s: %w", backup.Name, err)
	}
	return backupChecks(backup), nil
}

func backupChecks(backup *mysqlv1.MySQLBackup) rollout.Checks {
	if backup.Status.Phase == mysqlv1.OperationFailed {
		return rollout.Checks{PreflightFailed: fmt.Sprintf("the backup before the upgrade failed: %s; "+
			"fix the cause and delete MySQLBackup %s to retry", spec.Complete(backup).Message, backup.Name)}
	}
	if backup.Status.Phase != mysqlv1.OperationCompleted {
		return rollout.Checks{Gate: "waiting for MySQLBackup " + backup.Name + " before the upgrade"}
	}
	return rollout.Checks{}
}

// requireOwnBackup lets a single instance upgrade only after a recent backup, because it has no donor for a rollback.
func (r *Reconciler) requireOwnBackup(ctx context.Context, s *scope) (rollout.Checks, error) {
	if len(s.names()) > 1 {
		return rollout.Checks{}, nil
	}
	// The cache blocks until its informer has synced, which must not delay a restart of the primary.
	ctx, cancel := context.WithTimeout(ctx, inspect.Timeout)
	defer cancel()
	var list mysqlv1.MySQLBackupList
	if err := r.Client.List(ctx, &list, client.InNamespace(s.cluster.Namespace)); err != nil {
		return rollout.Checks{}, fmt.Errorf("list MySQLBackups: %w", err)
	}
	recent := spec.BackupsOf(&list, s.cluster.Name).InPhase(mysqlv1.OperationCompleted).Where(func(b *mysqlv1.MySQLBackup) bool {
		return b.Status.Timeline == s.ha().ClusterUID && !spec.Expired(b) && !spec.PredatesUpgrade(s.cluster, b) &&
			s.now.Sub(spec.TimeOf(b.Status.CompletionTime)) < ownBackupMaxAge
	})
	if len(recent) > 0 {
		return rollout.Checks{}, nil
	}
	return rollout.Checks{PreflightFailed: "the upgrade of a single instance cannot be rolled back, so it requires a " +
		"backup from the last 24 hours: set spec.backup, create a MySQLBackup, or add replicas"}, nil
}
