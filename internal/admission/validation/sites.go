// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	backupspec "github.com/keelson-dev/mysql-operator/internal/backup/spec"
)

// validateSites checks what the CRD's rules cannot.
func validateSites(c *mysqlv1.MySQLCluster, path *field.Path) field.ErrorList {
	if c.Spec.Sites == nil {
		return nil
	}
	errs := validateService(&c.Spec.Sites.Service, path.Child("service"))
	for i, peer := range c.Spec.Sites.Peers {
		if peer.Archive != nil {
			errs = append(errs, validateSiteArchive(c, peer.Archive, path.Child("peers").Index(i).Child("archive"))...)
		}
	}
	return errs
}

func validateSiteArchive(c *mysqlv1.MySQLCluster, archive *mysqlv1.SiteArchive, path *field.Path) field.ErrorList {
	errs := append(validateStoragePath(archive.StoragePath, c.Name, path.Child("storagePath")), validateAccess(archive.StorageAccess, path)...)
	switch own, _ := backupspec.ForCluster(c); {
	case len(errs) > 0:
	case !backupspec.IsShared(archive.StoragePath):
		errs = append(errs, field.Forbidden(path, "a PVC of the other site cannot be read; back it up to an object store or NFS"))
	case !backupspec.IsShared(own.StoragePath) || own.BinlogArchive == mysqlv1.BinlogArchiveDisabled:
		errs = append(errs, field.Forbidden(path, "the other site reads this one's archive too; set spec.backup with an object store or NFS, "+
			"and keep the binlog archive enabled"))
	case backupspec.SamePath(own.StoragePath, archive.StoragePath) && archive.SourceCluster == c.Namespace+"/"+c.Name:
		errs = append(errs, field.Forbidden(path, "this is the cluster's own backup directory; give each site its own storagePath"))
	}
	return errs
}
