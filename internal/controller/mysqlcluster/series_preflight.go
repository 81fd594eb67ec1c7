// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	grpcstatus "google.golang.org/grpc/status"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/events"
	instanceclient "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/rollout"
	"github.com/keelson-dev/mysql-operator/internal/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/rollout/upgrade"
	"github.com/keelson-dev/mysql-operator/internal/validation"
	"github.com/keelson-dev/mysql-operator/internal/version"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

const (
	// preflightTimeout is short, because a failover would wait for the call.
	preflightTimeout = time.Second
	// preflightMaxAge is how long an answer is reused. A cluster under load is reconciled many times a second.
	preflightMaxAge = 5 * time.Second
	// ownBackupMaxAge is how old the user's backup of a single instance may be when its upgrade begins.
	ownBackupMaxAge = 24 * time.Hour
)

// preflighter asks an instance what would block an upgrade. Pool implements it.
type preflighter interface {
	Preflight(ctx context.Context, key instanceclient.Key) (*wire.PreflightReply, error)
}

// Preflight implements preflighter.
func (p *Pool) Preflight(ctx context.Context, key instanceclient.Key) (*wire.PreflightReply, error) {
	return p.pool.Preflight(ctx, key) //nolint:wrapcheck // the caller branches on the gRPC code
}

// preflightCache holds the latest answer for each cluster.
type preflightCache struct {
	mu      sync.Mutex
	answers map[types.UID]preflightAnswer
}

type preflightAnswer struct {
	reply *wire.PreflightReply
	at    time.Time
}

// get returns a recent answer or nil. It drops the expired answers of all clusters, including deleted ones.
func (c *preflightCache) get(cluster types.UID, now time.Time) *wire.PreflightReply {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.answers, func(_ types.UID, a preflightAnswer) bool { return now.Sub(a.at) >= preflightMaxAge })
	return c.answers[cluster].reply
}

func (c *preflightCache) put(cluster types.UID, reply *wire.PreflightReply, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.answers == nil {
		c.answers = map[types.UID]preflightAnswer{}
	}
	c.answers[cluster] = preflightAnswer{reply: reply, at: now}
}

// errNoPreflight means that no running instance has the service.
var errNoPreflight = errors.New("the pods were created by an earlier release and cannot check the upgrade: " +
	"revert the version, restart the cluster with kubectl mysql restart, and try again")

// inspectVersion checks a change of the MySQL version, and detects its point of no return.
func (r *Reconciler) inspectVersion(ctx context.Context, s *scope, from, to revision.Revision) rollout.Checks {
	was, wasKnown := validation.RequestedVersion(&from.Apply(s.cluster).Spec)
	target, known := validation.RequestedVersion(&to.Apply(s.cluster).Spec)
	data, p := s.versionView().Floor(), s.progress()
	switch {
	case !known || data == (version.MySQL{}):
		return rollout.Checks{} // the instances protect their data
	case target.Opens(data) && wasKnown:
		return r.inspectCompatible(ctx, s, was, target, to.Name)
	case target.Opens(data), !awaitsPreflight(p):
		return rollout.Checks{}
	}
	if err := version.CheckChange(data, target); err != nil {
		return rollout.Checks{PreflightFailed: err.Error()}
	}
	if !wasKnown {
		return rollout.Checks{PreflightFailed: fmt.Sprintf("the previous image does not identify its MySQL version: "+
			"revert the image, set spec.version to %s, and upgrade when that has been applied", data)}
	}
	return r.preflight(ctx, s, to, target)
}

// inspectCompatible checks a change to a version that can use the data as it is now. It may still be irreversible, as
// the patch releases of MySQL 8.0 are.
func (r *Reconciler) inspectCompatible(ctx context.Context, s *scope, was, target version.MySQL, to string) rollout.Checks {
	if floor := s.versionView().Floor(); !was.Opens(floor) {
		return pointOfNoReturn(s.cluster, s.podRevision(s.ha().Primary), to, floor)
	}
	if !was.Opens(target) && len(s.names()) == 1 && awaitsPreflight(s.progress()) {
		return r.backupFirst(ctx, s, target)
	}
	return rollout.Checks{}
}

// pointOfNoReturn names the revision that takes the place of a last good one which cannot open the data any more.
func pointOfNoReturn(cluster *mysqlv1.MySQLCluster, primary, desired string, data version.MySQL) rollout.Checks {
	stored, found := revision.Stored(cluster, primary)
	if own, known := validation.RequestedVersion(&stored.Apply(cluster).Spec); found && known && own.Opens(data) && primary != desired {
		return rollout.Checks{Superseded: primary}
	}
	return rollout.Checks{Committed: primary == desired}
}

// awaitsPreflight reports whether the first instance has yet to be released. In the mode Manual that happens once:
// a check that failed while the user restarts the primary would give its new pod the old version.
func awaitsPreflight(p rollout.Progress) bool {
	waits := p.Phase == rollout.PhasePending || p.Phase == rollout.PhasePreflightFailed
	return waits && p.Failed == "" && p.WaitingFor != rollout.WaitRestart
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

// preflight checks an upgrade to the next series, and then requires a backup.
func (r *Reconciler) preflight(ctx context.Context, s *scope, to revision.Revision, target version.MySQL) rollout.Checks {
	reply, err := r.askPreflight(ctx, s)
	if errors.Is(err, errNoPreflight) {
		return rollout.Checks{PreflightFailed: err.Error()}
	}
	if err != nil {
		return rollout.Checks{PreflightPending: "the upgrade cannot be checked yet: " + err.Error()}
	}
	blockers := upgrade.Blockers(upgrade.Facts{
		To: target, Config: mycnf.Merge(to.Spec.MySQL.Config, to.Spec.MySQL.MyCnf), Removed: mycnf.Removed,
		NativeAccounts: reply.GetNativeAccounts(), PreparedXA: reply.GetPreparedXa(),
	})
	if len(blockers) > 0 {
		return rollout.Checks{PreflightFailed: strings.Join(blockers, "; ")}
	}
	return r.backupFirst(ctx, s, target)
}

// backupFirst holds the update until the backup that it requires exists.
func (r *Reconciler) backupFirst(ctx context.Context, s *scope, target version.MySQL) rollout.Checks {
	checks, err := r.requireBackup(ctx, s, target)
	if err != nil {
		checks.Gate = err.Error()
	}
	if s.cluster.Spec.UpdateStrategy.Mode == mysqlv1.UpdateManual {
		checks.PreflightPending = checks.Gate // no gate holds back the user's restarts
	}
	return checks
}

// askPreflight asks the primary or, if its manager is of release 0.2.0, an in-sync replica.
func (r *Reconciler) askPreflight(ctx context.Context, s *scope) (*wire.PreflightReply, error) {
	if reply := r.preflights.get(s.cluster.UID, s.now); reply != nil {
		return reply, nil
	}
	asker, can := r.Instances.(preflighter)
	if !can || !s.serves(s.ha().Primary) || s.changesPrimary() {
		return nil, errors.New("the primary is not running")
	}
	ctx, cancel := context.WithTimeout(ctx, preflightTimeout)
	defer cancel()
	for _, name := range slices.Concat([]string{s.ha().Primary}, s.names()) {
		if !s.serves(name) {
			continue
		}
		switch reply, err := asker.Preflight(ctx, s.state().Key(name)); {
		case err == nil:
			r.preflights.put(s.cluster.UID, reply, s.now)
			return reply, nil
		case grpcstatus.Code(err) != codes.Unimplemented:
			return nil, fmt.Errorf("%s: %s", name, grpcstatus.Convert(err).Message())
		}
	}
	return nil, errNoPreflight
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
	due := s.progress().WaitingFor == rollout.WaitPrerequisite || s.cluster.Spec.UpdateStrategy.Mode == mysqlv1.UpdateManual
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
	ctx, cancel := context.WithTimeout(ctx, preflightTimeout)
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
