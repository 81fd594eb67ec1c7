// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// holdInterval is how often the instances are told what has been archived.
const holdInterval = time.Minute

// BinlogHolder tells an instance which binlogs to keep. instances.Pool implements it.
type BinlogHolder interface {
	HoldBinlogs(ctx context.Context, key instances.Key, request *wire.HoldRequest) error
}

// holdTarget is the part of a hold whose change is sent without waiting for holdInterval.
type holdTarget struct {
	cluster  types.UID
	replicas int32
	enabled  bool
}

// sentHold records the most recent requests to the instances of a cluster.
type sentHold struct {
	target holdTarget
	at     time.Time
	// delivered is true if every instance accepted its request.
	delivered bool
}

// holdRequest enables the hold only once there is a backup or an archive to continue. Otherwise a storage path that has
// never worked would fill the volumes with binlogs that no restore can use.
func (s *state) holdRequest() *wire.HoldRequest {
	var archived string
	if archive := s.archiver.Status.Archive; archive != nil && archive.Timeline == s.timeline() {
		archived = archive.GTIDSet
	}
	if !s.archives() || archived == "" && s.status.LastSuccessfulTime == nil {
		return &wire.HoldRequest{}
	}
	return &wire.HoldRequest{Enabled: true, Archived: archived}
}

// withSiteHold also keeps the binlogs that the other site lacks.
func withSiteHold(request *wire.HoldRequest, cluster *mysqlv1.MySQLCluster) *wire.HoldRequest {
	has, needs := site.NeedsBinlogs(cluster)
	if !needs {
		return request
	}
	if request.GetEnabled() {
		archived, _ := gtid.Parse(request.GetArchived()) // the empty set holds everything
		has = has.Intersect(archived)
	}
	return &wire.HoldRequest{Enabled: true, Archived: has.String()}
}

// holdBinlogs sends a hold periodically, and a release until every instance has accepted it. An unreachable instance is
// not an error: it keeps its stored hold, and the cluster controller reports it.
func (r *Reconciler) holdBinlogs(ctx context.Context, s *state) {
	if r.Instances == nil || s.stopped() {
		return
	}
	request, key := withSiteHold(s.holdRequest(), s.cluster), client.ObjectKeyFromObject(s.cluster)
	target := holdTarget{s.cluster.UID, resources.Instances(s.cluster), request.GetEnabled()}
	value, _ := r.holdsSent.Load(key)
	last, _ := value.(sentHold)
	settled := func() bool { return last.target == target && !target.enabled && last.delivered }
	if !settled() && (last.target != target || s.now.Sub(last.at) >= holdInterval) {
		last = sentHold{target: target, at: s.now, delivered: r.sendHold(ctx, key, target.replicas, request)}
		r.holdsSent.Store(key, last)
	}
	if !settled() {
		s.checkIn(holdInterval - s.now.Sub(last.at))
	}
}

func (r *Reconciler) sendHold(ctx context.Context, cluster client.ObjectKey, replicas int32, request *wire.HoldRequest) bool {
	var wg sync.WaitGroup
	var failed atomic.Bool
	for ordinal := range int(replicas) {
		key := instances.Key{Namespace: cluster.Namespace, Cluster: cluster.Name, Instance: naming.Instance(cluster.Name, ordinal)}
		wg.Go(func() {
			if err := r.Instances.HoldBinlogs(ctx, key, request); err != nil {
				failed.Store(true)
				ctrl.LoggerFrom(ctx).V(1).Info("Failed to send the binlog hold", "instance", key.Instance, "err", err.Error())
			}
		})
	}
	wg.Wait()
	return !failed.Load()
}
