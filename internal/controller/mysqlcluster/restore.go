// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// This file carries out the steps that package restore stores in status.restore.

func restoreOf(cluster *mysqlv1.MySQLCluster) mysqlv1.ClusterRestoreStatus {
	return *cmp.Or(cluster.Status.Restore, &mysqlv1.ClusterRestoreStatus{})
}

func restoring(because string, orders ...planner.Order) planner.Decision {
	return planner.Decision{
		Reason: planner.Reason(mysqlv1.ReasonRestoring), Because: []string{because}, Orders: orders,
		Available: planner.Of(false), Progressing: true,
	}
}

// holdForRestore takes the planner's place while an in-place restore closes and stops the instances. It stores no HA
// state, so the planner continues where it left off if the restore is aborted.
func (r *Reconciler) holdForRestore(ctx context.Context, s *scope) (out kube.Outcome, held bool) {
	restore := restoreOf(s.cluster)
	if s.paused || restore.Step != mysqlv1.RestoreClosing && restore.Step != mysqlv1.RestoreStopping {
		return kube.Done(), false
	}
	s.view = buildView(s)
	orders := fenceOrders(s.view)
	if restore.Step == mysqlv1.RestoreClosing {
		var steady bool
		if orders, steady = drainOrders(s.view); !steady {
			return kube.Done(), false
		}
		out = kube.From(r.recordClosedSet(ctx, s))
	}
	s.found.decision, s.found.planned = restoring(restore.Message, orders...), true
	if len(orders) > 0 {
		out = out.Merge(r.order(ctx, s))
	}
	return out.Merge(kube.Wait(kube.OrderRetryInterval, mysqlv1.ReasonRestoring)), true
}

// drainOrders closes the primary as a switchover does: waiting commits get their acknowledgements, and the member list
// stays. steady is false while the planner has something to finish or the primary is down.
func drainOrders(v planner.View) (orders []planner.Order, steady bool) {
	i := slices.IndexFunc(v.Instances, func(i planner.Instance) bool { return i.Name == v.HA.Primary })
	if i < 0 || v.HA.Step != "" || !v.HA.Opened {
		return nil, false
	}
	report, _ := v.Instances[i].Report.Get()
	m, _ := report.Marker.Get()
	if report.State != planner.StateRunning || m.Role != planner.RolePrimary || m.Epoch != v.HA.Epoch {
		return nil, false
	}
	if m.Drain && !m.Open {
		return nil, true
	}
	return []planner.Order{{
		Kind: planner.OrderSetRole, Instance: v.HA.Primary, Role: planner.RolePrimary, Drain: true,
		InSync: v.HA.InSync, MinInSync: v.HA.MinInSync,
		Members: m.Members, WaitFor: m.WaitFor, Replaces: m.Members, ReplacesWaitFor: m.WaitFor,
	}}, true
}

// fenceOrders stops every mysqld. An unfenced instance would delay the deletion of its pod, waiting to be replaced.
func fenceOrders(v planner.View) []planner.Order {
	var orders []planner.Order
	for _, i := range v.Instances {
		report, _ := i.Report.Get()
		if m, _ := report.Marker.Get(); m.Initialized && m.Role != planner.RoleFenced {
			orders = append(orders, planner.Order{
				Kind: planner.OrderSetRole, Instance: i.Name, Role: planner.RoleFenced,
				InSync: v.HA.InSync, MinInSync: v.HA.MinInSync,
			})
		}
	}
	return orders
}

// recordClosedSet publishes the final GTID set of a closed primary, which the archive must reach.
func (r *Reconciler) recordClosedSet(ctx context.Context, s *scope) error {
	snapshot := s.observations[s.ha().Primary].Snapshot
	executed, recorded := snapshot.GetGtid().GetExecuted(), s.cluster.Status.Restore.ClosedGTIDSet
	if !snapshot.GetServer().GetClosed() || snapshot.GetGtid() == nil || recorded != nil && *recorded == executed {
		return nil
	}
	updated := s.cluster.DeepCopy()
	updated.Status.Restore.ClosedGTIDSet = &executed
	if err := kube.StoreStatus(ctx, r.Client, naming.OwnerRestore, s.cluster, updated); err != nil && !apierrors.IsConflict(err) {
		return err
	}
	return nil
}

// initializesFromBackup reports whether the cluster's first data directory must come from a restore Job.
func initializesFromBackup(cluster *mysqlv1.MySQLCluster) bool {
	bootstrap := cluster.Spec.Bootstrap
	return restoreOf(cluster).Step == mysqlv1.RestoreLoading || bootstrap != nil && bootstrap.Recovery != nil
}

// awaitRestoredData holds back the command to initialize until the Job of a restore or an import offers its data.
func awaitRestoredData(cluster *mysqlv1.MySQLCluster, d planner.Decision) planner.Decision {
	restore := restoreOf(cluster)
	initializes := slices.ContainsFunc(d.Orders, func(o planner.Order) bool { return o.Kind == planner.OrderInitialize })
	if initializes && importsData(cluster) {
		if offeredCopy(cluster) == nil {
			return importing(cluster)
		}
		return d
	}
	if !initializes || !initializesFromBackup(cluster) || restore.Step == mysqlv1.RestoreLoading && restore.Source != "" {
		return d
	}
	wait := restoring(cmp.Or(restore.Message, "starting the restore Job"))
	if restore.Step == mysqlv1.RestoreFailed {
		wait.Reason, wait.Progressing = planner.Reason(mysqlv1.ReasonRestoreFailed), false
	}
	if restore.Finding != "" {
		wait.Reason, wait.Progressing = planner.Reason(mysqlv1.ReasonAcceptanceRequired), false
	}
	return wait
}

// initializeOrder builds the command that creates the first data directory, empty or restored.
func initializeOrder(cluster *mysqlv1.MySQLCluster, header *wire.Order, o planner.Order) (*wire.InitializeOrder, error) {
	if !initializesFromBackup(cluster) {
		return &wire.InitializeOrder{Order: header, Database: o.Database, Owner: o.Owner}, nil
	}
	if offered := offeredCopy(cluster); offered != nil && importsData(cluster) {
		return &wire.InitializeOrder{Order: header, Restore: offered}, nil
	}
	restore := restoreOf(cluster)
	host, _, err := net.SplitHostPort(restore.Source)
	if err != nil || restore.Point == nil {
		return nil, errors.New("no restore Job offers verified data")
	}
	return &wire.InitializeOrder{Order: header, Restore: &wire.RestoreSource{
		Host: host, Port: naming.PortMySQL, GtidSet: restore.Point.GTIDSet, DataBytes: restore.Point.DataBytes,
		Staged: restore.PVC != "",
	}}, nil
}

// withRestoredApplication keeps the database and the owner in the application's Secret if a restored cluster has lost
// status.origin, for example because it was recreated over its PVCs. They would otherwise revert to those of initdb.
func (r *Reconciler) withRestoredApplication(ctx context.Context, s *scope) (resources.Input, error) {
	in := s.in
	// The record applies only once the volumes have shown which data they hold.
	undecided := s.cluster.Annotations[naming.AnnotationApplication] != "" && (s.cluster.Status.HA == nil || s.cluster.Status.HA.ClusterUID == "")
	if !initializesFromBackup(s.cluster) && !undecided || s.cluster.Status.Origin != nil {
		return in, nil
	}
	live, err := r.secrets(s).Find(ctx, naming.SecretApp(s.cluster.Name))
	if err != nil || len(live.Data[naming.KeyAppUsername]) == 0 {
		return in, err
	}
	in.Cluster = s.cluster.DeepCopy()
	in.Cluster.Status.Origin = &mysqlv1.OriginStatus{
		Database: string(live.Data[naming.KeyAppDatabase]), Owner: string(live.Data[naming.KeyAppUsername]),
	}
	return in, nil
}
