// SPDX-License-Identifier: Apache-2.0

package tenancy

import (
	"cmp"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
)

// Cluster returns the cluster that an object in a namespace refers to.
func Cluster(ref mysqlv1.ClusterReference, namespace string) types.NamespacedName {
	return types.NamespacedName{Namespace: cmp.Or(ref.Namespace, namespace), Name: ref.Name}
}

// IsTenant reports whether an object in a namespace refers to a cluster in another one.
func IsTenant(ref mysqlv1.ClusterReference, namespace string) bool {
	return Cluster(ref, namespace).Namespace != namespace
}

// Allowed reports whether a cluster selects a namespace with these labels, and returns the grants of all entries that
// do. An invalid selector selects nothing, and an invalid grant allows nothing.
func Allowed(cluster *mysqlv1.MySQLCluster, namespace labels.Set) (allowed []grants.Grant, selected bool) {
	for _, entry := range cluster.Spec.AllowedNamespaces {
		if selector, err := metav1.LabelSelectorAsSelector(entry.Selector); err == nil && selector.Matches(namespace) {
			allowed, selected = append(allowed, Grants(entry.AllowedGrants)...), true
		}
	}
	return slices.DeleteFunc(allowed, func(g grants.Grant) bool { return g.Check() != nil }), selected
}

// NotAllowed is the message for a namespace that a cluster does not select. It does not reveal whether the cluster
// exists.
func NotAllowed(cluster types.NamespacedName, namespace string) string {
	return fmt.Sprintf("MySQLCluster %s does not exist or does not allow namespace %s; "+
		"ask its owner to select this namespace in spec.allowedNamespaces", cluster, namespace)
}

// Grants converts the grants of a spec.
func Grants(list []mysqlv1.Grant) (out []grants.Grant) {
	for _, g := range list {
		grant := grants.Grant{Database: string(g.Database), Table: g.Table, Pattern: grants.Pattern(g.DatabasePattern)}
		for _, privilege := range g.Privileges {
			grant.Privileges = append(grant.Privileges, grants.Normalize(string(privilege)))
		}
		out = append(out, grant)
	}
	return out
}
