// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/backup/sqldump"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// login is how the mysql and mysqldump programs connect.
type login struct {
	options  []string
	password string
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
	var head []byte
	err = b.withDonor(ctx, func(ctx context.Context, d donor) error {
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
		b.begin(task.StageUploading, 0) // the size of the tables says little about that of their dump
		head, err = b.dump(ctx, b.upload, manifest, login{
			password: credentials.BackupPassword,
			options: append(tcpOptions(d.Host, d.MySQLPort, naming.AccountBackup), "--ssl-mode=VERIFY_CA",
				"--ssl-ca="+b.donorCAFile(), "--ssl-cert="+credentials.CertFile, "--ssl-key="+credentials.KeyFile),
		}, dumpContent{options: []string{"--set-gtid-purged=COMMENTED"}, preamble: preamble})
		return err
	})
	if err != nil {
		return err
	}
	if manifest.GTIDSet, err = dumpGTIDSet(head); err != nil {
		return err
	}
	primary, err := b.primaryWith(ctx, manifest.GTIDSet)
	manifest.Epoch = primary.Epoch
	return err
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
}

func (c dumpContent) arguments(omitted []sqldump.View) []string {
	arguments := slices.Concat(c.options,
		[]string{"--single-transaction", "--routines", "--triggers", "--events", "--hex-blob", "--column-statistics=0"})
	for _, view := range omitted {
		arguments = append(arguments, "--ignore-table="+view.Database+"."+view.Name)
	}
	if len(c.databases) == 0 {
		return append(arguments, "--all-databases")
	}
	return slices.Concat(arguments, []string{"--databases", "--"}, c.databases)
}

// dump uploads a preamble, the output of mysqldump while it runs and the invalid views. It returns the beginning of
// that output.
func (r Runner) dump(ctx context.Context, upload *repository.Upload, manifest *plan.Manifest, as login, what dumpContent) ([]byte, error) {
	session, err := r.sessionOptions(ctx, as)
	if err != nil {
		return nil, err
	}
	views, err := r.invalidViews(ctx, as, what.databases)
	if err != nil {
		return nil, err
	}
	if len(views) > 0 {
		manifest.Warnings = append(manifest.Warnings, invalidViewsWarning(views))
	}
	ends := &dumpEnds{}
	err = r.uploadStream(ctx, upload, manifest, func(ctx context.Context, to io.Writer) error {
		if _, err := io.WriteString(to, what.preamble); err != nil {
			return err
		}
		cmd, output := as.command(ctx, r.Programs, "mysqldump", slices.Concat(session, what.arguments(views))...)
		cmd.Stdout, cmd.WaitDelay = io.MultiWriter(ends, to), 0 // a slow store may delay the end of the output
		if err := cmd.Run(); err != nil {
			return explainSetting(output.Explain("mysqldump failed", err), output.String())
		}
		if !ends.complete() {
			return output.Explain("mysqldump failed", errors.New("the dump is truncated"))
		}
		_, err := io.WriteString(to, sqldump.CreateViews(views))
		return err
	})
	manifest.Time = ends.snapshotBy
	return ends.head, err
}

// dumpEnds keeps the beginning of a dump, which has its GTID set, and the end, which says that it is complete.
type dumpEnds struct {
	head, tail []byte
	// snapshotBy is when head last grew. mysqldump has taken its snapshot before it prints the GTID set or any row.
	snapshotBy time.Time
}

func (d *dumpEnds) Write(p []byte) (int, error) {
	const headSize, tailSize = 1 << 20, 256
	if room := headSize - len(d.head); room > 0 {
		d.head, d.snapshotBy = append(d.head, p[:min(room, len(p))]...), time.Now()
	}
	d.tail = append(d.tail, p[max(0, len(p)-tailSize):]...)
	d.tail = d.tail[max(0, len(d.tail)-tailSize):]
	return len(p), nil
}

func (d *dumpEnds) complete() bool {
	tail := bytes.TrimSpace(d.tail)
	return bytes.HasPrefix(tail[bytes.LastIndexByte(tail, '\n')+1:], []byte("-- Dump completed"))
}

var gtidPurged = regexp.MustCompile(`(?m)^/\* SET @@GLOBAL.GTID_PURGED='\+?([^']*)'`)

func dumpGTIDSet(head []byte) (gtid.Set, error) {
	match := gtidPurged.FindSubmatch(head)
	if match == nil {
		return gtid.Set{}, errors.New("the dump does not state its GTID set")
	}
	return gtid.Parse(string(match[1]))
}
