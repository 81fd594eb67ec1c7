// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"context"
	"fmt"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/history/listing"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
	"github.com/keelson-dev/mysql-operator/internal/plugin/history"
)

// chooseVersion gives the copy of a cluster the MySQL series of its target.
func chooseVersion(ctx context.Context, s cli.Session, source, copied *mysqlv1.MySQLCluster, o restoreOptions) error {
	if o.mysqlVersion != "" {
		wanted, err := version.ParseMySQL(o.mysqlVersion)
		if err != nil {
			return fmt.Errorf("--version: %w", err)
		}
		server, image := spec.ServerFor(source, wanted)
		if server != wanted.String() {
			image = ""
		}
		setVersion(&copied.Spec, wanted.String(), image)
		return nil
	}
	text, err := versionOfTarget(ctx, s, source, o)
	if needed, invalid := version.ParseMySQL(text); invalid == nil && !requested(source.Spec).Opens(needed) {
		server, image := spec.ServerFor(source, needed)
		setVersion(&copied.Spec, server, image)
		s.Progress(o.to + " gets MySQL " + server + ", which that point needs.")
	}
	return err
}

// setVersion leaves the image to the operator, unless the source names its own.
func setVersion(to *mysqlv1.MySQLClusterSpec, server, image string) {
	if to.Version = server; to.Image != "" {
		to.Image = image
	}
}

func requested(c mysqlv1.MySQLClusterSpec) version.MySQL {
	inImage, _ := version.ParseImage(c.Image)
	inSpec, _ := version.ParseMySQL(c.Version)
	return cmp.Or(inImage, inSpec)
}

// versionOfTarget returns "" if nothing is known.
func versionOfTarget(ctx context.Context, s cli.Session, source *mysqlv1.MySQLCluster, o restoreOptions) (string, error) {
	data := cmp.Or(source.Status.MySQL, &mysqlv1.MySQLStatus{})
	point := listing.Point{GTID: o.point.GTID, BeforeGTID: o.point.BeforeGTID}
	point.Time, _ = time.Parse(time.RFC3339Nano, o.point.Time) // check has refused a bad one
	at := point.Time
	if o.backup != "" {
		var backup mysqlv1.MySQLBackup
		if err := s.API.Get(ctx, s.Key(o.backup), &backup); err != nil {
			return "", fmt.Errorf("read MySQLBackup %s: %w", o.backup, err)
		}
		recorded := backup.Status.MySQLVersion
		if backup.Spec.MySQLClusterRef.Name != source.Name || recorded != "" && o.target() == nil {
			return recorded, nil
		}
		point.SnapshotID, at = backup.Status.SnapshotID, spec.TimeOf(backup.Status.StartTime)
	}
	if data.PreviousVersion == "" {
		return data.Version, nil
	}
	return askArchiver(ctx, s, source, point, at), nil
}

// askArchiver falls back on the status, which has only the last change of series. at is zero if the target has no time.
func askArchiver(ctx context.Context, s cli.Session, source *mysqlv1.MySQLCluster, point listing.Point, at time.Time) string {
	found, err := history.VersionAt(ctx, s, source, point)
	if err == nil {
		return found
	}
	data := source.Status.MySQL
	guess := data.Version
	if !at.IsZero() && at.Before(spec.TimeOf(data.UpgradeTime)) {
		guess = data.PreviousVersion
	}
	s.Progress("Assuming that the target is of MySQL " + guess + ", because the archive cannot tell: " + cli.TerminalText(err.Error()) + ".")
	return guess
}
