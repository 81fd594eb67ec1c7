// SPDX-License-Identifier: Apache-2.0

package tempserver

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/mysql/xa"
)

// xaGuard protects a start; see package xa.
type xaGuard struct {
	xa.Guard

	outcomes xa.Outcomes
}

// guardXA returns nil if the next start needs no guard.
func (p Programs) guardXA(ctx context.Context, datadir string) (_ *xaGuard, err error) {
	var versionErr error
	g := &xaGuard{Datadir: datadir, Index: filepath.Join(datadir, mycnf.BinlogIndex), Series80: func() bool {
		v, err := p.Version(ctx)
		versionErr = errors.Join(versionErr, err)
		return v.Series() == version.Series80
	}}
	if _, err := os.Stat(g.Index); err != nil { // only the data of a volume snapshot has binlogs
		g.Index = filepath.Join(binlogDir(datadir), mycnf.BinlogIndex)
	}
	if err := os.RemoveAll(binlogDir(datadir)); err != nil {
		return nil, err
	}
	if g.outcomes, err = g.Arm(); g.outcomes == nil {
		g = nil
	}
	return g, errors.Join(err, versionErr)
}

// binlogDir is outside the data directory, which becomes that of a backup or an instance.
func binlogDir(datadir string) string { return filepath.Clean(datadir) + ".binlogs" }

// flags turn the binlog on, which the recovery needs, and keep it short. An applier must write to it too: otherwise the
// transactions that it prepares would not survive the next start.
func (g *xaGuard) flags() []string {
	return []string{
		"--log-bin=" + strings.TrimSuffix(g.Index, ".index"), "--log-bin-index=" + g.Index, "--log-replica-updates=ON",
		"--sync-binlog=0", "--max-binlog-size=16M", "--binlog-expire-logs-seconds=1", "--loose-log-bin-trust-function-creators=ON",
		// The comparison of numbered rows stores NULL on a server with a binlog, to stop a replica that differs. A restore
		// must continue, and reports the table instead.
		"--replica-skip-errors=1048",
	}
}

func (g *xaGuard) finish(ctx context.Context, db *sql.DB) error {
	session, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	return errors.Join(g.Disarm(), g.outcomes.Settle(ctx, session), session.Close())
}
