// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/readreplica"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// Running is an operation in progress.
type Running struct {
	Kind Kind
	// Fact is a sentence about the operation.
	Fact string
	// Remedy is how the user ends it. It is empty if the operation ends automatically.
	Remedy string
	// stopped is true once the operation has closed the primary and removes the pods.
	stopped bool
}

// Set holds the running operations of a cluster. Those that stop the instances come first.
type Set []Running

// Of returns the operations that a cluster's spec and status show. Backups and table restores are objects of their
// own; see WithBackup and site.Operations.
func Of(c *mysqlv1.MySQLCluster, now time.Time) Set {
	all := Set{
		deletion(c), restore(c), hibernation(c), upgrade(c), update(c), readReplicaUpdate(c, now), scaling(c),
		importCutover(c), siteSwitchover(c), following(c), indexBuild(c), oldManager(c),
	}
	all = slices.DeleteFunc(all, func(r Running) bool { return r.Kind == "" })
	stopping := slices.DeleteFunc(slices.Clone(all), func(r Running) bool { return !r.Kind.StopsInstances() })
	return append(stopping, slices.DeleteFunc(all, func(r Running) bool { return r.Kind.StopsInstances() })...)
}

// WithBackup adds an unfinished MySQLBackup, unless name is empty.
func (s Set) WithBackup(name string) Set {
	if name == "" {
		return s
	}
	return append(slices.Clone(s), Running{Kind: Backup, Fact: "MySQLBackup " + name + " is unfinished"})
}

// Without removes the operations of one kind.
func (s Set) Without(kind Kind) Set {
	return slices.DeleteFunc(slices.Clone(s), func(r Running) bool { return r.Kind == kind })
}

// Has reports whether any of the kinds is running.
func (s Set) Has(kinds ...Kind) bool {
	return slices.ContainsFunc(s, func(r Running) bool { return slices.Contains(kinds, r.Kind) })
}

// WhyStopped names the operation for which the read replicas must have no pods, or returns "".
func (s Set) WhyStopped() string {
	if i := slices.IndexFunc(s, func(r Running) bool { return r.stopped }); i >= 0 {
		return s[i].Fact
	}
	return ""
}

// Requested returns what the spec asks for and has not begun.
func (s Set) Requested(c *mysqlv1.MySQLCluster) []Kind {
	var requests []Kind
	if s.Has(PendingHibernation) {
		requests = append(requests, Hibernation)
	}
	if s.Has(PendingUpgrade) {
		requests = append(requests, Upgrade)
	}
	if scaling := c.Status.Scaling; scaling != nil && !s.Has(ScaleIn) && c.Spec.Replicas != nil && scaling.Replicas > *c.Spec.Replicas {
		requests = append(requests, ScaleIn)
	}
	return requests
}

func deletion(c *mysqlv1.MySQLCluster) Running {
	if c.DeletionTimestamp == nil {
		return Running{}
	}
	return Running{Kind: Deletion, Fact: "MySQLCluster " + c.Name + " is being deleted"}
}

func following(c *mysqlv1.MySQLCluster) Running {
	if c.Spec.Import != nil && c.Status.ImportStep() != mysqlv1.ImportDone {
		return Running{Kind: Following, Fact: "MySQLCluster " + c.Name + " is importing another server", Remedy: "finish the cutover"}
	}
	if s := c.Status.Sites; s != nil && s.Role != mysqlv1.SitePrimary {
		return Running{Kind: Following, Fact: "MySQLCluster " + c.Name + " is a read-only standby", Remedy: "use the primary site instead"}
	}
	if c.Status.HA == nil || !c.Status.HA.Following {
		return Running{}
	}
	return Running{Kind: Following, Fact: "MySQLCluster " + c.Name + " follows another server and accepts no writes"}
}

func hasReason(c *mysqlv1.MySQLCluster, condition mysqlv1.ConditionType, reason mysqlv1.Reason) bool {
	found := meta.FindStatusCondition(c.Status.Conditions, string(condition))
	return found != nil && found.Reason == string(reason)
}

// importCutover reads the reason, which is stored with the step. Unlike the step, it ends if an abort cannot reach the
// source.
func importCutover(c *mysqlv1.MySQLCluster) Running {
	if !hasReason(c, mysqlv1.ConditionImported, mysqlv1.ReasonCuttingOver) {
		return Running{}
	}
	return Running{
		Kind: ImportCutover, Fact: "the import of MySQLCluster " + c.Name + " is cutting over",
		Remedy: "let it finish, or fix what the conditions Imported and Available report",
	}
}

// siteSwitchover reads the reason, which is stored with the roles. Unlike peerRole, it ends if the other site is lost.
func siteSwitchover(c *mysqlv1.MySQLCluster) Running {
	s := c.Status.Sites
	if c.Spec.Sites == nil || s == nil || following(c).Kind == "" || !hasReason(c, mysqlv1.ConditionSitesReady, mysqlv1.ReasonSwitchingSites) {
		return Running{}
	}
	if isCatchingUp(s) {
		return Running{}
	}
	return Running{
		Kind: SiteSwitchover, Fact: "the sites of MySQLCluster " + c.Name + " are switching over",
		Remedy: "let them finish, or fix what the condition SitesReady reports",
	}
}

// isCatchingUp reports whether a site takes over without the bounded wait of a switchover, which gives the term only to
// a standby that lacks nothing. That has no deadline, and may need an update or a restart to end.
func isCatchingUp(s *mysqlv1.SitesStatus) bool {
	roles := []mysqlv1.SiteRole{s.Role, s.PeerRole}
	// A primary site counts what its standby lacks, for example when it reopens after an abort.
	isBehind := s.Role != mysqlv1.SitePrimary && ptr.Deref(s.MissingTransactions, 0) > 0
	return slices.Contains(roles, mysqlv1.SiteForcing) || !slices.Contains(roles, mysqlv1.SiteClosing) && isBehind
}

func indexBuild(c *mysqlv1.MySQLCluster) Running {
	a := c.Status.Autopilot
	if a == nil || a.Indexes == nil || a.Indexes.Creating == "" {
		return Running{}
	}
	return Running{
		Kind: IndexBuild, Fact: "the autopilot is creating and verifying index " + a.Indexes.Creating,
		Remedy: "let it finish, or remove spec.autopilot.indexes.maxBuildTime",
	}
}

func restore(c *mysqlv1.MySQLCluster) Running {
	if c.Status.Restore == nil {
		return Running{}
	}
	switch step := c.Status.Restore.Step; step {
	case mysqlv1.RestorePreparing:
		return Running{Kind: Restore, Fact: "a restore of MySQLCluster " + c.Name + " is in progress"}
	case mysqlv1.RestoreClosing, mysqlv1.RestoreStopping, mysqlv1.RestoreLoading:
		return Running{Kind: Cutover, Fact: "MySQLCluster " + c.Name + " is being restored", stopped: step != mysqlv1.RestoreClosing}
	case mysqlv1.RestoreDone, mysqlv1.RestoreFailed:
	}
	return Running{}
}

func hibernation(c *mysqlv1.MySQLCluster) Running {
	const wake = "set spec.hibernate to false"
	switch step := c.Status.ScalingStep(); {
	case step.Hibernates():
		return Running{Kind: Hibernation, Fact: "MySQLCluster " + c.Name + " is hibernated", Remedy: wake, stopped: step != mysqlv1.ScalingClosing}
	case c.Spec.Hibernate:
		return Running{Kind: PendingHibernation, Fact: "MySQLCluster " + c.Name + " is to be hibernated", Remedy: wake}
	case step == mysqlv1.ScalingWaking:
		return Running{Kind: Waking, Fact: "MySQLCluster " + c.Name + " is waking from hibernation"}
	}
	return Running{}
}

func upgrade(c *mysqlv1.MySQLCluster) Running {
	r := c.Status.Rollout
	if r == nil {
		return Running{}
	}
	changing := Running{
		Kind: PendingUpgrade, Fact: "the MySQL version of " + c.Name + " is being changed",
		Remedy: "finish the update or revert it",
	}
	begun := r.Phase != mysqlv1.RolloutPending || r.WaitingFor == mysqlv1.WaitingForRestart
	upgraded := upgradedReplicas(c)
	stays := slices.ContainsFunc(upgraded, func(name string) bool { return !slices.Contains(r.PendingInstances, name) })
	// Replicas show an upgrade that the progress does not: after another edit of the spec, and after the primary role
	// has returned to the old version.
	switch wanted := revision.ChangesImage(c); {
	case stays, wanted && (len(upgraded) > 0 || begun && r.Revision == revision.Of(c).Name):
		changing.Kind = Upgrade
		return changing
	case wanted:
		return changing
	case len(upgraded) > 0:
		return Running{Kind: Rollback, Fact: "upgraded replicas of " + c.Name + " are being rolled back"}
	}
	return Running{}
}

// upgradedReplicas returns the instances whose data the version of the primary cannot use, during a rolling update.
func upgradedReplicas(c *mysqlv1.MySQLCluster) (names []string) {
	if c.Status.MySQL == nil || len(c.Status.Rollout.PendingInstances) == 0 {
		return nil
	}
	primary, unknown := version.ParseMySQL(c.Status.MySQL.Version)
	for _, i := range c.Status.Instances {
		if own, err := version.ParseMySQL(i.Version); unknown == nil && err == nil && own.Compare(primary) > 0 && !primary.Opens(own) {
			names = append(names, i.Name)
		}
	}
	return names
}

func update(c *mysqlv1.MySQLCluster) Running {
	switch r := c.Status.Rollout; {
	case r == nil || r.Instance == "" || r.Stalled:
		return Running{}
	case r.WaitingFor == mysqlv1.WaitingForSoak:
		return Running{Kind: Soak, Fact: "the rolling update is observing " + r.Instance}
	default:
		return Running{Kind: Update, Fact: "the rolling update of " + r.Instance + " is in progress"}
	}
}

func readReplicaUpdate(c *mysqlv1.MySQLCluster, now time.Time) Running {
	if name := readreplica.Updating(c.Status.ReadReplicas, now); name != "" {
		return Running{Kind: ReadReplicaUpdate, Fact: "read replica " + name + " is being updated"}
	}
	return Running{}
}

func scaling(c *mysqlv1.MySQLCluster) Running {
	switch s := c.Status.Scaling; {
	case s == nil || s.Instance == "":
		return Running{}
	case s.Step == "Removing" || s.Replicas > 0:
		return Running{Kind: ScaleIn, Fact: "a scale-in is taking " + s.Instance + " out of service"}
	default:
		return Running{Kind: VolumeReplacement, Fact: "the volume of " + s.Instance + " is being replaced"}
	}
}
