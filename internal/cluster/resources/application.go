// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"cmp"
	"net/url"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// InitDB returns the application's first database and its owner, with the CRD's defaults. Restored data brings
// its own.
func InitDB(cluster *mysqlv1.MySQLCluster) mysqlv1.InitDBSpec {
	if origin := cluster.Status.Origin; origin != nil {
		return withDefaultNames(mysqlv1.InitDBSpec{Database: origin.Database, Owner: origin.Owner})
	}
	record, _ := url.ParseQuery(cluster.Annotations[naming.AnnotationApplication]) // a damaged record matches no data
	if ha := cluster.Status.HA; ha != nil && ha.ClusterUID != "" && ha.ClusterUID == record.Get("timeline") {
		return withDefaultNames(mysqlv1.InitDBSpec{Database: record.Get("database"), Owner: record.Get("owner")})
	}
	return declaredInitDB(cluster)
}

// ApplicationRecord returns the value of naming.AnnotationApplication, which takes the place of status.origin when the
// cluster is recreated over its volumes. It is "" if there is nothing to record.
func ApplicationRecord(cluster *mysqlv1.MySQLCluster) string {
	actual, declared, ha := InitDB(cluster), declaredInitDB(cluster), cluster.Status.HA
	if ha == nil || !ha.Bootstrapped || actual.Database == declared.Database && actual.Owner == declared.Owner {
		return ""
	}
	return url.Values{"timeline": {ha.ClusterUID}, "database": {actual.Database}, "owner": {actual.Owner}}.Encode()
}

func declaredInitDB(cluster *mysqlv1.MySQLCluster) (spec mysqlv1.InitDBSpec) {
	if b := cluster.Spec.Bootstrap; b != nil && b.InitDB != nil {
		spec = *b.InitDB
	}
	return withDefaultNames(spec)
}

func withDefaultNames(spec mysqlv1.InitDBSpec) mysqlv1.InitDBSpec {
	const byDefault = "app" // the CRD's default
	spec.Database, spec.Owner = cmp.Or(spec.Database, byDefault), cmp.Or(spec.Owner, byDefault)
	return spec
}
