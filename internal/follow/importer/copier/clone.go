// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/imported"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// clone replaces the temporary server with a physical copy of the source.
func (j *job) clone(ctx context.Context) (origin imported.Origin, err error) {
	received := j.directory() + ".clone"
	defer func() { err = errors.Join(err, os.RemoveAll(received)) }()
	if err := j.initialize(ctx); err != nil {
		return origin, err
	}
	if err := j.receive(ctx, received); err != nil {
		return origin, fmt.Errorf("clone the source: %w", err)
	}
	j.kill()
	if err := errors.Join(os.RemoveAll(j.directory()), os.Rename(received, j.directory())); err != nil {
		return origin, err
	}
	if err = j.start(ctx); err == nil {
		err = errors.Join(j.disableEvents(ctx), j.loadZones(ctx), j.moveEvents(ctx), j.clearSystemTables(ctx), j.db.Close())
	}
	// The restart unloads the source's plugins, which an instance would need in order to clone this server.
	if err == nil {
		err = j.server.Stop(ctx)
	}
	if err == nil {
		err = j.start(ctx)
	}
	if err != nil {
		return origin, fmt.Errorf("prepare the clone of the source: %w", err)
	}
	origin.SourceUUID = j.facts.Variables["server_uuid"]
	origin.GTIDSet, err = j.server.Executed(ctx)
	return origin, err
}

func (j *job) receive(ctx context.Context, directory string) error {
	from, transport := j.source.Login, " REQUIRE SSL"
	if from.TLS == nil {
		transport = " REQUIRE NO SSL"
	}
	statements := []string{"SET GLOBAL clone_valid_donor_list = " + mysql.Quote(net.JoinHostPort(from.Host, strconv.Itoa(from.Port)))}
	for _, name := range []string{"character_set_filesystem", "character_set_server", "collation_server"} {
		statements = append(statements, "SET GLOBAL "+name+" = "+mysql.Quote(j.facts.Variables[name]))
	}
	statements = append(statements, fmt.Sprintf("CLONE INSTANCE FROM %s@%s:%d IDENTIFIED BY %s DATA DIRECTORY = %s",
		mysql.Quote(from.User), mysql.Quote(from.Host), from.Port, mysql.Quote(from.Password), mysql.Quote(directory))+transport)
	if err := j.installPlugins(ctx); err != nil {
		return err
	}
	j.begin(task.StageCloning, 0)
	done := make(chan error, 1)
	go func() { done <- tables.Exec(ctx, j.server.DB, statements...) }()
	for {
		select {
		case err := <-done:
			return err
		case <-time.After(time.Second):
		}
		var bytes, total int64
		row := j.server.DB.QueryRowContext(ctx, `SELECT SUM(DATA), SUM(ESTIMATE) FROM performance_schema.clone_progress`)
		if row.Scan(&bytes, &total) == nil {
			j.Report.Update(func(s *task.Status) { s.Bytes, s.Total = bytes, total })
		}
	}
}

// installPlugins loads the source's plugins, as CLONE requires. That statement names any that is missing.
func (j *job) installPlugins(ctx context.Context) error {
	plugins, err := tables.Query(ctx, j.source.DB, `SELECT PLUGIN_NAME, PLUGIN_LIBRARY FROM information_schema.PLUGINS
		WHERE PLUGIN_STATUS = 'ACTIVE' AND PLUGIN_LIBRARY IS NOT NULL AND PLUGIN_NAME <> 'clone'`)
	for _, plugin := range plugins {
		_ = tables.Exec(ctx, j.db, "INSTALL PLUGIN "+identifier.Quote(plugin[0])+" SONAME "+mysql.Quote(plugin[1]))
	}
	return err
}

// disableEvents leaves it to the cutover to enable them. One that the source runs meanwhile would otherwise run twice.
func (j *job) disableEvents(ctx context.Context) error {
	return j.eachEvent(ctx, func(database string, event tables.Program) error {
		event.Enabled = false
		return imported.SetEvent(ctx, j.db.DB, database, event)
	})
}

// moveEvents follows disableEvents, after which the server remembers the zones that loadZones removes from the tables.
func (j *job) moveEvents(ctx context.Context) error {
	return j.eachEvent(ctx, func(database string, event tables.Program) error {
		return imported.MoveEvent(ctx, j.db.DB, database, event, j.zones.System)
	})
}

func (j *job) eachEvent(ctx context.Context, change func(database string, event tables.Program) error) error {
	databases, err := outside.Column(ctx, j.db, `SELECT DISTINCT EVENT_SCHEMA FROM information_schema.EVENTS`)
	for _, database := range databases {
		events, failed := outside.Events(ctx, j.db.DB, database)
		for _, event := range events {
			failed = errors.Join(failed, change(database, event))
		}
		err = errors.Join(err, failed)
	}
	return err
}

// clearSystemTables removes what a logical copy would not have, including the records of another cluster.
func (j *job) clearSystemTables(ctx context.Context) error {
	statements := []string{"RESET REPLICA ALL", "DELETE FROM mysql.plugin", "DELETE FROM mysql.component", "DELETE FROM mysql.servers"}
	for _, query := range []string{
		`SELECT CONCAT('DROP USER ', QUOTE(User), '@', QUOTE(Host)) FROM mysql.user
			WHERE User NOT LIKE 'mysql.%' AND User <> '` + naming.AccountManager + `'`,
		`SELECT CONCAT('DROP TABLE mysql.', TABLE_NAME) FROM information_schema.TABLES
			WHERE TABLE_SCHEMA = 'mysql' AND TABLE_NAME RLIKE '^keelson_[a-z0-9_]+$'`,
	} {
		further, err := outside.Column(ctx, j.db, query)
		if err != nil {
			return err
		}
		statements = append(statements, further...)
	}
	return tables.Exec(ctx, j.db, statements...)
}
