// SPDX-License-Identifier: Apache-2.0

package naming

import "time"

// Router returns the name of the router's Deployment, Service and HorizontalPodAutoscaler, and of HAProxy's ConfigMap.
func Router(cluster string) string { return cluster + "-router" }

// RouterPolicy returns the name of the router's PodDisruptionBudget and NetworkPolicy. It has a dot, because a cluster
// named <cluster>-router would use that name for its own.
func RouterPolicy(cluster string) string { return cluster + ".router" }

// RouterAccessPolicy returns the name of the NetworkPolicy that admits the router to the instances.
func RouterAccessPolicy(cluster string) string { return cluster + ".router-access" }

const (
	// LabelRouterOf names the cluster of a router pod. Router pods lack LabelCluster, which selects instances.
	LabelRouterOf = Group + "/router-of"
	// AppComponentRouter is LabelAppComponent on the router's objects.
	AppComponentRouter = "router"
	// OwnerRouter owns the router's objects and its condition.
	OwnerRouter = "mysql-operator/router"
	// ContainerRouter is the container of a router pod.
	ContainerRouter = "router"
	// ContainerHAProxy is that of release 0.5.0.
	ContainerHAProxy = "haproxy"
)

// The keys of SecretTLS for the router. They do not end as CertKey does, because a manager would then hold binlogs for
// an instance of that name.
const (
	KeyRouterCert = "router-cert.pem"
	KeyRouterKey  = "router-key.pem"
)

// RouterStopTimeout is how long a stopping router pod waits for transactions.
const RouterStopTimeout = time.Minute

// Ports of a router pod.
const (
	PortRouterWrites = 3306
	PortRouterReads  = 3307
)

// Paths on an instance's PortProbes that HAProxy checks.
const (
	RoleEndpointPrimary = "/role/primary"
	RoleEndpointReplica = "/role/replica"
)

// RoleAnswer returns the body with which an instance accepts HAProxy's connections. It names the cluster, because a
// cached DNS answer may point to an address that now belongs to another pod.
func RoleAnswer(namespace, cluster string) string {
	return "serving[" + namespace + "/" + cluster + "]"
}
