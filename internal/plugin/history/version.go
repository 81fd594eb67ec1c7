// SPDX-License-Identifier: Apache-2.0

package history

import (
	"context"
	"errors"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/history/listing"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// VersionAt asks the archiver on which version of MySQL a point is restored.
func VersionAt(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, point listing.Point) (string, error) {
	pod, err := archiverPod(ctx, s, c)
	if err != nil {
		return "", err
	}
	// An archiver of an earlier release ignores the point, and searches this empty period.
	found, err := searchArchive(ctx, s, pod, listing.Query{Point: &point, Since: s.Clock.Now(), Limit: 1})
	if err == nil && found.MySQLVersion == "" {
		err = errors.New("the archiver did not name a version")
	}
	return found.MySQLVersion, err
}
