// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"encoding/json"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/planner"
)

// maxRequest is the limit of status.ha.answered and status.ha.target, as the API's markers say it.
const maxRequest = 64

// wantsFence tells that a person wants an instance of this very object stopped.
func wantsFence(cluster *mysqlv1.MySQLCluster, instance string) bool {
	value, wanted := cluster.Annotations[naming.AnnotationFence(instance)]
	return wanted && value == string(cluster.UID)
}

// readRequest returns what a person asked for last. One that names another object was copied with a manifest, or restored
// from a backup, and must not accept the loss of data a second time. What cannot be read asks for nothing: `kubectl mysql
// promote` writes it, and says what it wrote. So does what the status cannot take: its answer could never be stored, and
// nothing would be decided any more.
func readRequest(cluster *mysqlv1.MySQLCluster) planner.Request {
	var r mysqlv1.PromoteRequest
	if err := json.Unmarshal([]byte(cluster.Annotations[naming.AnnotationPromote]), &r); err != nil || r.Object != string(cluster.UID) {
		return planner.Request{}
	}
	if len(r.ID) > maxRequest || len(r.Instance) > maxRequest {
		return planner.Request{}
	}
	return planner.Request{ID: r.ID, Promote: r.Instance, Force: r.Force, AcceptDataLoss: r.AcceptDataLoss}
}

// clearAnsweredRequest takes away a request that has been answered. That it was is known from the status alone: were that lost, an accepted
// loss of data would be carried out a second time.
func (r *Reconciler) clearAnsweredRequest(ctx context.Context, s *scope) kube.Outcome {
	if id := readRequest(s.cluster).ID; id == "" || id != s.ha().Answered {
		return kube.Done()
	}
	after := s.cluster.DeepCopy()
	delete(after.Annotations, naming.AnnotationPromote)
	return kube.From(kube.PatchExact(ctx, r.Client, s.cluster, after, naming.OwnerCluster))
}
