// SPDX-License-Identifier: Apache-2.0

package backuppod

import (
	batchv1 "k8s.io/api/batch/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// Images finds the MySQL image for a point in a cluster's history.
type Images struct {
	Cluster  *mysqlv1.MySQLCluster
	Platform resources.Platform
}

// Restarted returns a Job of the same name and task that runs a version of MySQL. It returns nil if there is no other
// image to try.
func (i Images) Restarted(old *batchv1.Job, needed string) (*batchv1.Job, error) {
	image := i.of(needed)
	if image == "" || image == old.Spec.Template.Spec.Containers[0].Image {
		return nil, nil //nolint:nilnil // the Job's own error stands
	}
	job, err := Restarted(old, Snapshots(old.Spec.Template.ObjectMeta), 0)
	if err == nil {
		job.Spec.Template.Spec.Containers[0].Image = image
	}
	return job, err
}

// of returns "" for anything but a supported version, because the text comes from a storage path.
func (i Images) of(needed string) string {
	data, err := version.ParseMySQL(needed)
	if i.Cluster == nil || err != nil || version.Supported(data) != nil {
		return ""
	}
	var wanted mysqlv1.MySQLCluster
	wanted.Spec.Version, wanted.Spec.Image = spec.ServerFor(i.Cluster, data)
	return resources.Input{Cluster: &wanted, Platform: i.Platform}.Image()
}
