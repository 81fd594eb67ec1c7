// SPDX-License-Identifier: Apache-2.0

package router

import (
	"context"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// ReadsSetter tells an instance whether it serves reads. instances.Pool implements it.
type ReadsSetter interface {
	SetReads(ctx context.Context, key instances.Key, request *wire.SetReadsRequest) error
}

// selection records what each pod is known to have stored.
type selection map[types.UID]bool

func servesReads(pod metav1.Object) bool {
	return pod.GetLabels()[naming.LabelTraffic] == naming.TrafficRO
}

// sendSelection copies the label that the -ro Service selects to the instance managers, which the router asks. It
// reports whether all of them are up to date.
func (r *Reconciler) sendSelection(ctx context.Context, cluster *mysqlv1.MySQLCluster, pods []corev1.Pod) bool {
	value, _ := r.delivered.Load(client.ObjectKeyFromObject(cluster))
	before, _ := value.(selection)
	failures := make([]error, len(pods))
	var wg sync.WaitGroup
	for i := range pods {
		pod := &pods[i]
		if stored, known := before[pod.UID]; known && stored == servesReads(pod) {
			continue
		}
		key := instances.Key{Namespace: cluster.Namespace, Cluster: cluster.Name, Instance: pod.Name}
		wg.Go(func() {
			failures[i] = r.Instances.SetReads(ctx, key, &wire.SetReadsRequest{Selected: servesReads(pod)})
		})
	}
	wg.Wait()
	// A call that failed may still have had its effect, so that pod is recorded as unknown.
	after := selection{}
	for i, err := range failures {
		if err != nil {
			ctrl.LoggerFrom(ctx).V(1).Info("Failed to tell an instance whether it serves reads", "instance", pods[i].Name, "err", err.Error())
			continue
		}
		after[pods[i].UID] = servesReads(&pods[i])
	}
	r.delivered.Store(client.ObjectKeyFromObject(cluster), after)
	return len(after) == len(pods)
}
