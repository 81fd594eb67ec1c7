// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/backup/sqldump"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// login is how the mysql and mysqldump programs connect.
type login struct {
	options  []string
	password string
	// dial is nil if mysqldump must connect directly.
	dial dialer
}

// command passes the password in the environment, where it is neither parsed nor visible in the process list.
func (l login) command(ctx context.Context, p tempserver.Programs, name string, args ...string) (*exec.Cmd, *tempserver.Output) {
	common := []string{"--no-defaults", "--default-character-set=utf8mb4", "--max-allowed-packet=1G"}
	cmd, output := p.Command(ctx, name, slices.Concat(common, l.options, args)...)
	cmd.Env = append(os.Environ(), "MYSQL_PWD="+l.password)
	return cmd, output
}

func tcpOptions(host string, port int, user string) []string {
	return []string{"--protocol=TCP", "--host=" + host, "--port=" + strconv.Itoa(port), "--user=" + user}
}

// logical dumps a donor, including its accounts.
func (b clusterBackup) logical(ctx context.Context, manifest *plan.Manifest) error {
	credentials, err := source.ReadCredentials(b.Task.Cluster.CredentialsDir)
	if err != nil {
		return err
	}
	err = b.withDonor(ctx, 0, func(ctx context.Context, d donor) error {
		return b.dumpDonor(ctx, d, manifest, login{
			password: credentials.BackupPassword,
			options: append(tcpOptions(d.Host, d.MySQLPort, naming.AccountBackup), "--ssl-mode=VERIFY_CA",
				"--ssl-ca="+b.donorCAFile(), "--ssl-cert="+credentials.CertFile, "--ssl-key="+credentials.KeyFile),
			dial: func(ctx context.Context) (*protocol.Conn, error) {
				return b.client.Dial(ctx, d.Instance, naming.AccountBackup, time.Minute)
			},
		})
	})
	if err != nil {
		return err
	}
	primary, err := b.primaryWith(ctx, manifest.GTIDSet)
	manifest.Epoch = primary.Epoch
	return err
}

func (b clusterBackup) dumpDonor(ctx context.Context, d donor, manifest *plan.Manifest, as login) error {
	if err := d.describe(ctx, manifest); err != nil {
		return err
	}
	unlock, err := d.blockDDL(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	preamble, err := d.prepareDump(ctx, manifest)
	if err != nil {
		return err
	}
	db, err := b.client.Open(ctx, d.Instance, naming.AccountBackup, tables.OpenReader)
	if err != nil {
		return err
	}
	rows, err := newRowSource(ctx, db)
	if err != nil {
		return fmt.Errorf("connect to donor %s: %w", d.Name, err)
	}
	defer rows.close()
	rows.own, rows.zone = true, timeZone(manifest.Variables)
	xids, err := beginAtGTIDSet(ctx, rows, manifest)
	if err != nil {
		return fmt.Errorf("begin a snapshot on donor %s: %w", d.Name, err)
	}
	b.begin(task.StageUploading, 0) // the size of the tables says little about that of their dump
	preamble = "SET @@SESSION.SQL_LOG_BIN= 0;\n/* SET @@GLOBAL.GTID_PURGED='+" + manifest.GTIDSet.String() + "'; */\n" + preamble
	// The binlogs are read first, because they could be purged during the dump.
	return b.spool(func(to io.Writer) error { return b.dumpPrepared(ctx, xids, manifest, to) }, func(prepared io.Reader) error {
		return b.dump(ctx, b.upload, manifest, as, dumpContent{preamble: preamble, rows: rows, prepared: prepared})
	})
}

// beginAtGTIDSet blocks commits while it begins the snapshot, and returns the XA transactions that were prepared then.
func beginAtGTIDSet(ctx context.Context, rows *rowSource, manifest *plan.Manifest) (xids []string, _ error) {
	// The first statement waits for long queries without blocking the writes to other tables.
	err := tables.Exec(ctx, rows.conn, "SET lock_wait_timeout = 86400", "FLUSH LOCAL TABLES", "FLUSH TABLES WITH READ LOCK")
	if err == nil {
		err = rows.begin(ctx)
	}
	if err != nil {
		return nil, err
	}
	executed, err := tables.QueryRow(ctx, rows.conn, "SELECT @@GLOBAL.gtid_executed")
	if err == nil {
		manifest.GTIDSet, err = gtid.Parse(executed[0])
	}
	if err == nil {
		xids, err = listPrepared(ctx, rows.conn)
	}
	return xids, errors.Join(err, tables.Exec(ctx, rows.conn, "UNLOCK TABLES"))
}

func (b clusterBackup) dumpPrepared(ctx context.Context, xids []string, manifest *plan.Manifest, to io.Writer) error {
	if len(xids) == 0 {
		return nil
	}
	primary, err := b.primaryWith(ctx, manifest.GTIDSet)
	if err != nil {
		return err
	}
	search := preparedSearch{client: b.client, primary: primary, snapshot: manifest.GTIDSet}
	missing, err := search.writePrepared(ctx, xids, timeZone(manifest.Variables), to)
	if err != nil {
		return fmt.Errorf("read the prepared XA transactions: %w", err)
	}
	if manifest.MissingXIDs = missing; len(missing) > 0 {
		manifest.Warnings = append(manifest.Warnings, "the backup lacks the prepared XA transactions "+someOf(missing)+", and cannot be "+
			"restored past their end if they changed rows, because MySQL shows those only in binlogs that the primary does not have; "+
			"end them and back up again, or use the method Physical")
	}
	return nil
}

// blockDDL holds the backup lock. DDL is not part of a snapshot, so on a primary it would make the dump disagree with
// its GTID set.
func (d donor) blockDDL(ctx context.Context) (unlock func(), err error) {
	conn, err := d.db.Conn(ctx)
	if err != nil {
		return nil, fmt.Errorf("connect to donor %s: %w", d.Name, err)
	}
	for _, statement := range []string{`SET SESSION wait_timeout = 31536000`, `LOCK INSTANCE FOR BACKUP`} {
		if _, err := conn.ExecContext(ctx, statement); err != nil {
			return nil, errors.Join(fmt.Errorf("block DDL on donor %s: %w", d.Name, err), conn.Close())
		}
	}
	return func() {
		_, _ = conn.ExecContext(ctx, `UNLOCK INSTANCE`) // the end of the lease kills the session otherwise
		_ = conn.Close()
	}, nil
}

// dumpContent is what to dump, and the statements that precede the output of mysqldump.
type dumpContent struct {
	options []string
	// databases is empty for all, including the accounts.
	databases []string
	preamble  string
	// rows is nil for a server that only mysqldump can read.
	rows *rowSource
	// prepared, which may be nil, ends the dump.
	prepared io.Reader
}

func (c dumpContent) arguments(omitted []sqldump.View) []string {
	arguments := slices.Concat(c.options,
		[]string{"--single-transaction", "--set-gtid-purged=OFF", "--routines", "--triggers", "--events", "--hex-blob", "--column-statistics=0"})
	for _, view := range omitted {
		arguments = append(arguments, "--ignore-table="+view.Database+"."+view.Name)
	}
	if len(c.databases) == 0 {
		return append(arguments, "--all-databases")
	}
	return slices.Concat(arguments, []string{"--databases", "--"}, c.databases)
}

// dump uploads a preamble, the databases, the invalid views and the prepared transactions.
func (r Runner) dump(ctx context.Context, upload *repository.Upload, manifest *plan.Manifest, as login, what dumpContent) error {
	const shownColumns = 20
	session, err := r.sessionOptions(ctx, as)
	if err != nil {
		return err
	}
	views, err := r.invalidViews(ctx, as, what.databases)
	if err != nil {
		return err
	}
	if len(views) > 0 {
		manifest.Warnings = append(manifest.Warnings, invalidViewsWarning(views))
	}
	err = r.uploadStream(ctx, upload, manifest, func(ctx context.Context, to io.Writer) error {
		_, err := io.WriteString(to, what.preamble)
		if err == nil {
			manifest.Time, err = r.writeDatabases(ctx, as, slices.Concat(session, what.arguments(views)), what.rows, to)
		}
		if err == nil {
			_, err = io.WriteString(to, sqldump.CreateViews(views))
		}
		if err == nil && what.prepared != nil {
			manifest.PreparedSize, err = io.Copy(to, what.prepared)
		}
		return err
	})
	if what.rows != nil {
		manifest.ExactRows, manifest.Warnings = true, append(manifest.Warnings, what.rows.limits.Warnings(shownColumns)...)
		manifest.InexactTables = what.rows.limits.Tables()
		for _, warning := range what.rows.limits.Warnings(math.MaxInt) {
			r.Log.Info("Some columns are not exact", "warning", warning)
		}
	}
	return err
}

// writeDatabases returns a moment at which the snapshot existed. The outline goes to a file, because the session of
// mysqldump would time out while the rows are written. Each table is read soon after mysqldump has opened it, so that
// the server does not load it a second time.
func (r Runner) writeDatabases(ctx context.Context, as login, arguments []string, rows *rowSource, to io.Writer) (time.Time, error) {
	if rows == nil {
		return r.mysqldump(ctx, as, arguments, to)
	}
	outline := rows.outline(ctx)
	err := r.spoolConcurrently(ctx, func(ctx context.Context, file io.Writer) error {
		_, err := r.mysqldump(ctx, as, append([]string{outline.Where()}, arguments...), file)
		return err
	}, func(file io.Reader) error { return outline.Complete(file, to) })
	if errors.Is(err, sqldump.ErrAmbiguous) {
		err = task.Permanent(fmt.Errorf("%w; create it again from a client that uses utf8mb4, and without dollar quotes", err))
	}
	return rows.began, err
}

func (r Runner) mysqldump(ctx context.Context, as login, arguments []string, to io.Writer) (snapshotBy time.Time, _ error) {
	as, stop, err := as.relayed(ctx)
	if err != nil {
		return time.Time{}, err
	}
	defer stop()
	ends := &dumpEnds{}
	cmd, output := as.command(ctx, r.Programs, "mysqldump", arguments...)
	cmd.Stdout, cmd.WaitDelay = io.MultiWriter(ends, to), 0 // a slow store may delay the end of the output
	if err := cmd.Run(); err != nil {
		return time.Time{}, explainSetting(output.Explain("mysqldump failed", err), output.String())
	}
	if !ends.complete() {
		return time.Time{}, output.Explain("mysqldump failed", errors.New("the dump is truncated"))
	}
	return ends.snapshotBy, nil
}

// dumpEnds notes when a dump began, and keeps its end, which says that it is complete.
type dumpEnds struct {
	size int
	tail []byte
	// snapshotBy is when the first megabyte had arrived. mysqldump has taken its snapshot before it prints any row.
	snapshotBy time.Time
}

func (d *dumpEnds) Write(p []byte) (int, error) {
	const headSize, tailSize = 1 << 20, 256
	if d.size < headSize {
		d.size, d.snapshotBy = d.size+len(p), time.Now()
	}
	d.tail = append(d.tail, p[max(0, len(p)-tailSize):]...)
	d.tail = d.tail[max(0, len(d.tail)-tailSize):]
	return len(p), nil
}

func (d *dumpEnds) complete() bool {
	tail := bytes.TrimSpace(d.tail)
	return bytes.HasPrefix(tail[bytes.LastIndexByte(tail, '\n')+1:], []byte("-- Dump completed"))
}
