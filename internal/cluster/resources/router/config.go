// SPDX-License-Identifier: Apache-2.0

package router

import (
	"cmp"
	_ "embed" // for the template
	"fmt"
	"net"
	"strconv"
	"strings"
	"text/template"

	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

//go:embed haproxy.cfg
var configTemplate string

// maxThreads limits HAProxy's threads. By default it starts one for each CPU of the node, whatever the pod's share.
const maxThreads = 16

// server is one instance in the configuration.
type server struct{ Name, Address string }

// Config returns haproxy.cfg. It uses only what HAProxy 2.6 has, and contains no text from the user except names that
// Kubernetes has validated as DNS labels.
func Config(in resources.Input) (string, error) {
	c := in.Cluster
	members := servers(in, naming.MaxInstances, naming.Instance)
	values := map[string]any{
		"Threads": threads(in), "DrainSeconds": drainSeconds,
		"WritesPort": naming.PortRouterWrites, "ReadsPort": naming.PortRouterReads,
		"CheckPort": naming.PortProbes, "MetricsPort": naming.PortMetrics,
		"PrimaryPath": naming.RoleEndpointPrimary, "ReplicaPath": naming.RoleEndpointReplica, "StartupPath": naming.ProbeStartup,
		"Answer":  naming.RoleAnswer(c.Namespace, c.Name),
		"Members": members, "Readers": append(members, servers(in, naming.MaxReadReplicas, naming.ReadReplica)...),
	}
	parsed, err := template.New(configKey).Option("missingkey=error").Parse(configTemplate)
	if err != nil {
		return "", fmt.Errorf("parse the template of %s: %w", configKey, err)
	}
	var out strings.Builder
	if err := parsed.Execute(&out, values); err != nil {
		return "", fmt.Errorf("render %s: %w", configKey, err)
	}
	return out.String(), nil
}

// servers uses fully qualified names, because HAProxy ignores the search domains of resolv.conf.
func servers(in resources.Input, count int, nameOf func(cluster string, ordinal int) string) []server {
	list := make([]server, count)
	for ordinal := range list {
		name := nameOf(in.Cluster.Name, ordinal)
		host := naming.InstanceHost(in.Cluster.Namespace, in.Cluster.Name, name) + "." + Domain(in.Platform)
		list[ordinal] = server{Name: name, Address: net.JoinHostPort(host, strconv.Itoa(naming.PortMySQL))}
	}
	return list
}

// Domain returns the DNS domain in which the router looks for the instances.
func Domain(platform resources.Platform) string {
	return cmp.Or(platform.ClusterDomain, "cluster.local")
}

// threads returns the pod's CPU limit or request, rounded up.
func threads(in resources.Input) int64 {
	r := requirements(in.Cluster.Spec.Router)
	return min(max(r.Limits.Cpu().Value(), r.Requests.Cpu().Value(), 1), maxThreads)
}
