// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	defaultInterval = 24 * time.Hour
	// wayBackInterval lets one pass follow another while a replica applies the binlog of a later series.
	wayBackInterval = time.Minute
	// maxRequestID is the limit of status.verification.answered.
	maxRequestID = 64
)

// view is the input of a decision.
type view struct {
	cluster *mysqlv1.MySQLCluster
	ha      mysqlv1.HAStatus
	now     time.Time
	// instances are the members, the read replicas and the standby site. An incarnation is empty if it is unknown.
	instances []*wire.Member
	// primary is nil unless it reports.
	primary *wire.Snapshot
}

func streamsToStandby(c *mysqlv1.MySQLCluster) bool {
	return c.Spec.Sites != nil && slices.ContainsFunc(c.Spec.Sites.Peers, func(p mysqlv1.SitePeer) bool { return p.Stream != nil }) &&
		c.Status.Sites != nil && c.Status.Sites.Role == mysqlv1.SitePrimary
}

// isObservable is false while the stored results must stay as they are.
func (v view) isObservable() bool {
	marker := v.primary.GetMarker()
	return v.cluster.DeletionTimestamp == nil && v.cluster.Annotations[naming.AnnotationPaused] != "true" && v.ha.Opened &&
		v.primary.GetServer().GetOpen() && !marker.GetDrain() && marker.GetEpoch() == v.ha.Epoch &&
		!slices.ContainsFunc(v.instances, func(m *wire.Member) bool { return m.GetName() == v.ha.Primary && m.GetIncarnation() == "" })
}

// applies is false during an import, which has a comparison of its own.
func (v view) applies() bool { return !v.ha.Following || v.cluster.Spec.Sites != nil }

func (v view) stored() mysqlv1.VerificationStatus {
	return ptr.Deref(v.cluster.Status.Verification.DeepCopy(), mysqlv1.VerificationStatus{})
}

func (v view) interval() time.Duration {
	interval := ptr.Deref(v.cluster.Spec.Replication.VerifyInterval, metav1.Duration{Duration: defaultInterval}).Duration
	if v.cluster.Status.WayBack().Series != "" {
		return min(interval, wayBackInterval)
	}
	return interval
}

// request returns the one that has not been answered, or the zero value.
func (v view) request() (r mysqlv1.VerifyRequest) {
	err := json.Unmarshal([]byte(v.cluster.Annotations[naming.AnnotationVerify]), &r)
	if err != nil || r.Object != string(v.cluster.UID) || len(r.ID) > maxRequestID || r.ID == v.stored().Answered {
		return mysqlv1.VerifyRequest{}
	}
	return r
}

func (v view) order() *wire.VerificationOrder {
	r := v.request()
	order := &wire.VerificationOrder{
		Epoch: v.ha.Epoch, Instances: v.instances, IntervalSeconds: int64((v.interval() + time.Second - 1) / time.Second),
		Request: r.ID, Database: r.Database, Table: r.Table,
	}
	facts := []string{fmt.Sprint(order.GetEpoch(), order.GetIntervalSeconds(), r)}
	for _, m := range v.instances {
		facts = append(facts, m.GetName(), m.GetIncarnation())
	}
	order.Id = naming.ShortHash(facts...)
	return order
}
