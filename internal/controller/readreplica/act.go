// SPDX-License-Identifier: Apache-2.0

package readreplica

import (
	"context"
	"errors"
	"slices"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/readreplica"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/controller/instanceop"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// applyFailed is the value of AnnotationApplying on a read replica that must be restarted to get its revision.
const applyFailed = "failed"

// labelReadReplicas sets the label that the -ro Service selects.
func (r *Reconciler) labelReadReplicas(ctx context.Context, s *scope, plan readreplica.Plan) error {
	var failed error
	for _, d := range plan.Decisions {
		pod := s.readPods[d.Name]
		if pod == nil || pod.DeletionTimestamp != nil {
			continue
		}
		labels := map[string]string{naming.LabelInstance: d.Name}
		if d.Serving {
			labels[naming.LabelTraffic] = naming.TrafficRO
		}
		if s.WhyDistrusted(d.Name) == "" {
			labels[naming.LabelRows] = naming.RowsTrusted
		}
		if _, err := r.actor(s).LabelPod(ctx, pod, labels); !instanceop.IsReplaced(err) {
			failed = errors.Join(failed, err)
		}
	}
	return failed
}

// execute carries out the action of one decision.
func (r *Reconciler) execute(ctx context.Context, s *scope, d readreplica.Decision) error {
	if !slices.Contains([]readreplica.Action{readreplica.ActionNone, readreplica.ActionApply}, d.Action) {
		logr.FromContextOrDiscard(ctx).Info("Acting on a read replica", naming.LogInstance, d.Name, naming.LogKind, d.Action,
			"from", d.From, naming.LogReason, d.Message)
	}
	switch d.Action {
	case readreplica.ActionCreatePVC:
		return r.actor(s).CreatePVC(ctx, d.Name)
	case readreplica.ActionClone, readreplica.ActionFollow, readreplica.ActionUpgrade, readreplica.ActionDiscard:
		return r.command(ctx, s, d)
	case readreplica.ActionApply:
		return r.applyRevision(ctx, s, d.Name)
	case readreplica.ActionDeletePod:
		return r.deletePod(ctx, s, d)
	case readreplica.ActionDeletePVC:
		if claim := s.readClaims[d.Name]; claim != nil { // a PVC without the cluster's label is never deleted
			_, err := kube.DeleteExact(ctx, r.Client, claim)
			return err
		}
	case readreplica.ActionNone:
	}
	return nil
}

// deletePod deletes the pod of a read replica.
func (r *Reconciler) deletePod(ctx context.Context, s *scope, d readreplica.Decision) error {
	deleted, err := kube.DeleteExact(ctx, r.Client, s.readPods[d.Name])
	if deleted && d.Revision != s.target.Name {
		s.events = append(s.events, events.PodUpdated(d.Name, s.target.Name))
	}
	return err
}

// command sends a command to the manager of a read replica.
func (r *Reconciler) command(ctx context.Context, s *scope, d readreplica.Decision) error {
	ha, reported := s.HA(), s.Observations[d.Name].Snapshot
	header := &wire.Order{ClusterUid: ha.ClusterUID, Epoch: ha.Epoch, Revision: ha.Revision, Primary: ha.Primary, Following: ha.Following, Addresses: s.Addresses()}
	incarnation := reported.GetMarker().GetIncarnation()
	switch d.Action { //nolint:exhaustive // the other actions are not commands
	case readreplica.ActionFollow:
		order := &wire.RoleOrder{Order: header, Role: wire.Role_ROLE_REPLICA, Source: d.From}
		if d.From != "" {
			order.SourceHost, order.SourcePort = s.Host(d.From), naming.PortMySQL
		}
		return r.actor(s).Send(ctx, d.Name, order)
	case readreplica.ActionClone:
		err := r.actor(s).Send(ctx, d.Name, &wire.CloneOrder{
			Order: header, Donor: d.From, DonorHost: s.Host(d.From), DonorPort: naming.PortMySQL, Reprovision: incarnation,
		})
		if err == nil {
			s.events = append(s.events, events.ReadReplicaCloning(d.Name, d.From))
		}
		return err
	}
	return r.actor(s).Send(ctx, d.Name, &wire.VersionOrder{
		Order: header, Incarnation: incarnation, Version: reported.GetMysqlVersion(), Discard: d.Action == readreplica.ActionDiscard,
	})
}

// applyRevision takes the next step of a change without a restart. The pod is marked first, so that a change that is
// only partly applied is not mistaken for the previous revision.
func (r *Reconciler) applyRevision(ctx context.Context, s *scope, name string) error {
	mark := func(value string) error {
		return r.actor(s).AnnotatePod(ctx, name, func(meta *metav1.ObjectMeta) {
			metav1.SetMetaDataAnnotation(meta, naming.AnnotationApplying, value)
		})
	}
	marks := s.readPods[name].Annotations
	if marks[naming.AnnotationApplying] == "" {
		return mark(s.target.Name)
	}
	from, _ := revision.Stored(s.Cluster, marks[naming.AnnotationRevision]) // isOnline has found it
	result, err := r.actor(s).ApplyOnline(ctx, name, from, s.target)
	switch {
	case err != nil || result.State == rollout.OnlineInProgress:
		return err
	case result.State != rollout.OnlineDone:
		return mark(applyFailed)
	}
	err = r.actor(s).AnnotatePod(ctx, name, func(meta *metav1.ObjectMeta) {
		meta.Annotations[naming.AnnotationRevision] = s.target.Name
		delete(meta.Annotations, naming.AnnotationApplying)
	})
	if err == nil {
		s.events = append(s.events, events.InstanceUpdated(name, s.target.Name))
	}
	return err
}

// writeReadReplicaSet writes the StatefulSet and the PodDisruptionBudget, from the first read replica on.
func (r *Reconciler) writeReadReplicaSet(ctx context.Context, s *scope, pods int32) error {
	if s.readSet == nil && pods == 0 || s.isTaken() || s.readSet != nil && s.readSet.DeletionTimestamp != nil {
		return nil
	}
	in := resources.Input{Cluster: s.target.Apply(s.Cluster), Platform: r.Platform, Replicas: &pods}
	in.Platform.OperatorImage = clusterstate.DesiredManagerImage(s.Cluster, r.Platform.OperatorImage)
	if in.Platform.AssignsUsers {
		var err error
		if in.Platform.AssignsUsers, err = r.Client.NamespaceAssignsUsers(ctx, s.Cluster.Namespace); err != nil {
			return err
		}
	}
	want, err := resources.ReadReplicaSet(in, s.readSet)
	if err != nil {
		return err
	}
	if s.readSet == nil {
		resources.InheritInPVCTemplates(s.Cluster, want)
	}
	var existing []*corev1.PodSpec
	for _, pod := range s.Pods {
		existing = append(existing, &pod.Spec)
	}
	resources.SecureAddedContainers(want.Spec.Template.Spec, existing)
	resources.InheritInPodTemplate(s.Cluster, want.Spec.Template)
	_, _, set := kube.Apply(ctx, r.Client, naming.OwnerCluster, kube.StatefulSets(), resources.Inherit(s.Cluster, want))
	_, _, budget := kube.Apply(ctx, r.Client, naming.OwnerCluster, kube.PodDisruptionBudgets(), resources.ReadReplicaBudget(s.Cluster))
	return errors.Join(set, budget)
}

// maintainReadReplicas expands their volumes and updates spec.inheritedMetadata on their pods and PVCs.
func (r *Reconciler) maintainReadReplicas(ctx context.Context, s *scope) error {
	var failed error
	owner := client.FieldOwner(naming.OwnerCluster)
	// The members' condition reports a refusal. Asking again would read the StorageClass every second.
	expandable := !hasConditionReason(s.Cluster, mysqlv1.ReasonStorageGrowRefused)
	for name, claim := range s.readClaims {
		failed = errors.Join(failed, kube.PatchMetadata(ctx, r.Client, claim, resources.Inherited(s.Cluster).SetOn, owner))
		if expandable && claim.DeletionTimestamp == nil {
			_, err := r.actor(s).GrowPVC(ctx, name, claim)
			failed = errors.Join(failed, err)
		}
	}
	for _, pod := range s.readPods {
		failed = errors.Join(failed, kube.PatchMetadata(ctx, r.Client, pod, resources.InheritedByPods(s.Cluster).SetOn, owner))
	}
	return failed
}
