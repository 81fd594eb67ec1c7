// SPDX-License-Identifier: Apache-2.0

package autopilot

import (
	"math"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/advice"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/rules"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/resize"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

const (
	keyRedoLog = "innodb_redo_log_capacity"
	keyPool    = "innodb_buffer_pool_size"
	// The redo log may grow to maxRedoLog, and to the volume's size divided by redoLogShare.
	maxRedoLog   = 16 << 30
	redoLogShare = 10
	miB          = 1 << 20
)

// resourceOf maps the jobs that resize pods to their resource.
func resourceOf() map[rules.Job]corev1.ResourceName {
	return map[rules.Job]corev1.ResourceName{rules.CPU: corev1.ResourceCPU, rules.Memory: corev1.ResourceMemory}
}

// readPolicy returns what a spec permits. The state is needed because the default redo log depends on the memory.
func readPolicy(c *mysqlv1.MySQLCluster, state rules.State) rules.Policy {
	a, config := c.Spec.Autopilot, mycnf.Merge(c.Spec.MySQL.Config, c.Spec.MySQL.MyCnf)
	p := rules.Policy{
		Window: advice.Settings(c).Window,
		Off:    a.Mode == mysqlv1.AutopilotOff,
		Auto:   a.Mode == mysqlv1.AutopilotAuto,
		Bounds: map[rules.Job]rules.Bounds{
			rules.ReadReplicas: {Floor: int64(c.Spec.ReadReplicas), Max: naming.MaxReadReplicas},
			rules.Placement:    {Permitted: a.Placement != nil},
		},
	}
	if a.Reads != nil {
		p.Bounds[rules.ReadReplicas] = rules.Bounds{Floor: int64(c.Spec.ReadReplicas), Max: int64(a.Reads.MaxReplicas), Permitted: true}
	}
	var most mysqlv1.AutopilotResourceBounds
	if a.Resources != nil {
		most = a.Resources.Max
	}
	p.Bounds[rules.CPU] = resourceBounds(c.Spec.Resources, corev1.ResourceCPU, most.CPU)
	p.Bounds[rules.Memory] = resourceBounds(c.Spec.Resources, corev1.ResourceMemory, most.Memory)
	request, found := c.Spec.Resources.Requests[corev1.ResourceCPU]
	if !found {
		request = c.Spec.Resources.Limits[corev1.ResourceCPU]
	}
	p.CPURequest = request.AsApproximateFloat64()
	_, p.PoolFixed = mycnf.Value(config, keyPool)

	// Without bounds the job neither acts nor recommends: a value that the user has set is never tuned.
	if _, set := mycnf.Value(config, keyRedoLog); !set {
		bounded, volume := rules.Bounded(state, p), c.Spec.Storage.Size.Value()
		p.Bounds[rules.Tuning] = rules.Bounds{
			Floor:     mycnf.DefaultRedoCapacity(bounded.Value(p, rules.Memory)-bounded.Headroom, volume),
			Max:       min(maxRedoLog, volume/redoLogShare/miB*miB),
			Permitted: a.Tuning != nil,
		}
	}
	return p
}

func resourceBounds(spec corev1.ResourceRequirements, name corev1.ResourceName, most *resource.Quantity) rules.Bounds {
	floor := resize.Size(spec, name)
	if most == nil || floor == 0 {
		return rules.Bounds{Floor: floor, Max: math.MaxInt64}
	}
	return rules.Bounds{Floor: floor, Max: resize.Amount(name, *most), Permitted: true}
}

// effectiveResources returns spec.resources with the applied sizes.
func effectiveResources(spec corev1.ResourceRequirements, state rules.State) corev1.ResourceRequirements {
	for job, name := range resourceOf() {
		if size, applied := state.Applied[job]; applied {
			spec = resize.Scale(spec, name, size)
		}
	}
	return spec
}

// only returns the requests and limits of some resources.
func only(r corev1.ResourceRequirements, names ...corev1.ResourceName) corev1.ResourceRequirements {
	pick := func(list corev1.ResourceList) (out corev1.ResourceList) {
		for _, name := range names {
			if amount, found := list[name]; found {
				if out == nil {
					out = corev1.ResourceList{}
				}
				out[name] = amount
			}
		}
		return out
	}
	return corev1.ResourceRequirements{Requests: pick(r.Requests), Limits: pick(r.Limits)}
}
