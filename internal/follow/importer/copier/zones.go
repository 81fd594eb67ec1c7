// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"context"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/imported"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/timezone"
)

// loadZones gives the temporary server the cluster's time zone tables, and the source's default zone, in which a copy
// computes the generated columns. A clone's own tables may lack the zones that the import has chosen, or be outdated.
func (j *job) loadZones(ctx context.Context) error {
	zones, err := timezone.Statements()
	if err != nil {
		return err
	}
	statements := append([]string{"DELETE FROM mysql.time_zone_name"}, zones...)
	return imported.InSession(ctx, j.server.DB, append(statements, mysql.SetTimeZone(j.zones.Default))...)
}
