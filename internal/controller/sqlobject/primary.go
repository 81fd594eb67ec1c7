// SPDX-License-Identifier: Apache-2.0

package sqlobject

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/accounts/tenancy"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// PrimaryOf returns the primary of a cluster, which is nil if it does not exist.
func (d Dependencies) PrimaryOf(name string, cluster *mysqlv1.MySQLCluster) (Primary, error) {
	if cause := unavailable(name, cluster); cause != "" {
		return Primary{}, &NotReadyError{mysqlv1.ReasonWaitingForCluster, cause}
	}
	return d.RecordedPrimary(cluster)
}

// RecordedPrimary returns the primary in status.ha, which refuses requests unless it is open.
func (d Dependencies) RecordedPrimary(cluster *mysqlv1.MySQLCluster) (Primary, error) {
	ha := cluster.Status.HA
	accounts, err := d.Instances.Accounts(instances.Key{Namespace: cluster.Namespace, Cluster: cluster.Name, Instance: ha.Primary})
	return Primary{Cluster: cluster, Term: &wire.PrimaryTerm{ClusterUid: ha.ClusterUID, Epoch: ha.Epoch}, Accounts: accounts}, err
}

// InstanceNames returns the instances and the read replicas of a cluster.
func InstanceNames(cluster *mysqlv1.MySQLCluster) (names []string) {
	for _, instance := range cluster.Status.Instances {
		names = append(names, instance.Name)
	}
	for _, replica := range cluster.Status.ReadReplicas {
		names = append(names, replica.Name)
	}
	return names
}

func (d Dependencies) watches(namespace string) bool {
	return len(d.Namespaces) == 0 || slices.Contains(d.Namespaces, namespace)
}

// RequesterOf returns what a namespace may do in a cluster, or nil if it may not use the cluster or does not exist.
func (d Dependencies) RequesterOf(ctx context.Context, cluster *mysqlv1.MySQLCluster, name string) (requester *wire.Requester, _ error) {
	if name == cluster.Namespace {
		return &wire.Requester{Namespace: name}, nil
	}
	namespace, err := d.Client.Namespace(ctx, name)
	if err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	if allowed, selected := tenancy.Allowed(cluster, namespace.Labels); selected {
		requester = &wire.Requester{Namespace: name, Tenant: true, AllowedGrants: WireGrants(allowed)}
	}
	return requester, nil
}

// WithLatestPermissions reads a cluster again and calls send, for one caller at a time. The primary then gets what
// tenants may do in the order in which it was read. Otherwise a late request could revoke what has just been allowed,
// or unlock an account that has just been locked.
func (d Dependencies) WithLatestPermissions(ctx context.Context, cluster *mysqlv1.MySQLCluster, send func(*mysqlv1.MySQLCluster) error) error {
	key, latest := client.ObjectKeyFromObject(cluster), &mysqlv1.MySQLCluster{}
	d.Permissions.LockKey(key.String())
	defer func() { _ = d.Permissions.UnlockKey(key.String()) }() // it never fails
	if err := d.Client.Get(ctx, key, latest); err != nil {
		return fmt.Errorf("get MySQLCluster %s: %w", key, err)
	}
	return send(latest)
}

// WireGrants converts grants for a request.
func WireGrants(list []grants.Grant) (out []*wire.UserGrant) {
	for _, g := range list {
		out = append(out, &wire.UserGrant{Privileges: g.Privileges, Database: g.Database, Table: g.Table, DatabasePattern: string(g.Pattern)})
	}
	return out
}
