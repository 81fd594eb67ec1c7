// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"fmt"
	"strings"

	"github.com/go-logr/logr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1ac "github.com/keelson-dev/mysql-operator/api/v1/applyconfiguration/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/upgrade"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/wayback"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// reconcileVersions releases an instance that waits because its mysqld does not match its data: it upgrades the data,
// or on a rollback discards it. The command goes to the new pod, so it also reaches a pod that the user has deleted.
func (r *Reconciler) reconcileVersions(ctx context.Context, s *scope) kube.Outcome {
	command, instance := s.versionView().Next()
	if command == upgrade.None {
		return kube.Done()
	}
	ha, reported := s.ha(), s.observations[instance.Name].Snapshot
	order := &wire.VersionOrder{
		Order:       &wire.Order{ClusterUid: ha.ClusterUID, Epoch: ha.Epoch, Revision: ha.Revision, Primary: ha.Primary, Following: ha.Following, SiteGroup: site.Group(s.cluster)},
		Incarnation: reported.GetMarker().GetIncarnation(), Version: reported.GetMysqlVersion(),
		Discard: command == upgrade.Discard,
	}
	if err := r.actor(s).Send(ctx, instance.Name, order); err != nil {
		logr.FromContextOrDiscard(ctx).Info("Command failed", naming.LogInstance, instance.Name, naming.LogReason, err.Error())
		return kube.Wait(kube.OrderRetryInterval, mysqlv1.ReasonSeriesRefused)
	}
	event := events.DataUpgrading
	if order.GetDiscard() {
		event = events.DataDiscarded
	}
	s.found.events = append(s.found.events, event(instance.Name, instance.Data.String(), instance.Server.String()))
	return kube.Done()
}

func (s *scope) versionView() upgrade.View { return wayback.Protect(wayBackView(s)) }

func observedVersions(s *scope) upgrade.View {
	ha := s.ha()
	view := upgrade.View{Data: s.dataVersion(), Primary: ha.Primary, Opened: convert.StaysOpen(ha)}
	view.LacksReplicas = convert.StaysClosed(ha, s.observations[ha.Primary].Snapshot, s.now)
	for _, name := range s.names() {
		view.Instances = append(view.Instances, s.versionInstance(name))
	}
	return view
}

func (s *scope) versionInstance(name string) upgrade.Instance {
	out, observed := upgrade.Instance{Name: name}, s.observations[name]
	if !observed.IsLive(s.now) {
		return out
	}
	reported, marker := observed.Snapshot, observed.Snapshot.GetMarker()
	out.Server, _ = version.ParseMySQL(reported.GetMysqlVersion()) // zero if it is unknown
	if marker.GetInitialized() {
		out.Data, _ = version.OfData(marker.GetSeries(), marker.GetVersion())
	}
	out.Running = s.serves(name)
	out.Provisioning = !marker.GetInitialized()
	out.Broken = convert.WhyBroken(reported.GetServer())
	out.Approved = s.upgradeApproved(name, out.Server)
	member := planner.Member{Name: name, Incarnation: marker.GetIncarnation()}
	out.Replaced = convert.HAToPlanner(s.ha()).Reprovision == member
	out.Protected = wantsFence(s.cluster, name) || convert.HAToPlanner(s.ha()).Keeps(member)
	return out
}

func (s *scope) serves(name string) bool { return s.state().Serves(name) }

// dataVersion returns the version of the running primary, or else the stored one. It is zero if neither is known.
func (s *scope) dataVersion() version.MySQL {
	if primary := s.ha().Primary; s.serves(primary) {
		if v, err := version.ParseMySQL(s.observations[primary].Snapshot.GetMysqlVersion()); err == nil {
			return v
		}
	}
	v, _ := validation.DataVersion(s.cluster)
	return v
}

// withVersion tells the planner which instances can be cloned from each other, and to prefer a primary of the data's
// series. A newer one would end the chance of a rollback, and an older one would be the source of newer replicas.
func (s *scope) withVersion(i planner.Instance) planner.Instance {
	i.Withheld = wayback.WhyWithheld(s.cluster, s.progress(), i.Name)
	if own, err := version.ParseMySQL(s.observations[i.Name].Snapshot.GetMysqlVersion()); err == nil {
		i.CloneGroup = own.CloneGroup()
		i.LastResort = i.CloneGroup != s.dataVersion().CloneGroup()
	}
	return i
}

// mysqlStatus returns status.mysql. It keeps its value while the primary is not running.
func mysqlStatus(s *scope) *mysqlv1.MySQLStatus {
	stored, primary := s.cluster.Status.MySQL, s.ha().Primary
	pod, data := s.pods[primary], s.dataVersion()
	if pod == nil || !s.serves(primary) || data == (version.MySQL{}) {
		return stored
	}
	out := &mysqlv1.MySQLStatus{Version: data.String()}
	for _, container := range pod.Spec.Containers {
		if container.Name == naming.ContainerMySQL {
			out.Image = container.Image
		}
	}
	if before, known := validation.DataVersion(s.cluster); known {
		out.UpgradeTime, out.PreviousVersion, out.PreviousImage = stored.UpgradeTime, stored.PreviousVersion, stored.PreviousImage
		if before.Series() != data.Series() {
			out.UpgradeTime, out.PreviousVersion, out.PreviousImage = spec.Time(s.now), stored.Version, stored.Image
		}
	}
	return out
}

func mysqlStatusConfiguration(status *mysqlv1.MySQLStatus) *mysqlv1ac.MySQLStatusApplyConfiguration {
	if status == nil {
		return nil
	}
	out := mysqlv1ac.MySQLStatus().WithVersion(status.Version).WithImage(status.Image)
	if out.UpgradeTime = status.UpgradeTime; status.PreviousVersion != "" {
		out.WithPreviousVersion(status.PreviousVersion).WithPreviousImage(status.PreviousImage)
	}
	return out
}

// seriesMismatch describes the images that cannot be used with the data, or returns "". An image tag may not identify
// the version (latest, a digest, a custom version), so it is known only once an instance runs the image. The instance
// refuses to start; this reports the reason.
func seriesMismatch(s *scope) string {
	view := s.versionView()
	var found []string
	for _, i := range view.Instances {
		if i.Mismatched() && view.Plan(i) == upgrade.None {
			found = append(found, fmt.Sprintf("the data belongs to MySQL %s, but the image of %s contains %s",
				i.Data.Series(), i.Name, i.Server))
		}
	}
	if len(found) == 0 {
		return ""
	}
	return strings.Join(found, "; ") + "; mysqld is not started: " + naming.AdviceSeriesBack
}

// awaitsVersionCommand reports whether an instance is quarantined only until reconcileVersions has released it.
func (s *scope) awaitsVersionCommand(name string) bool {
	i := s.versionInstance(name)
	return clusterstate.RefusesSeries(s.observations[name].Snapshot) && (!i.Mismatched() || s.versionView().Plan(i) != upgrade.None)
}
