// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/supervisor"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/errorlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

const fileMode = 0o600

// serverNice ranks mysqld below the manager, which must answer probes and the operator while the container's CPU is
// saturated. Package pressure ranks clients lower still.
const serverNice = 7

// priorityError is the priority of errors in mysqld's log.
const priorityError = "Error"

// Launcher starts mysqld.
type Launcher struct {
	Supervisor *supervisor.Supervisor
	Paths      layout.Paths
	Instance   string
	// BindAddress, Port and AdminPort are where mysqld listens.
	BindAddress     string
	Port, AdminPort int
	MemoryLimit     int64 // used if the container's cgroup has no limit
	Version         version.MySQL
	// Extra options are added to every start. Tests that run as root need --user.
	Extra []string
	Log   logr.Logger
	// Progress, if it is set, is called while Start reads a large redo log.
	Progress func()

	// previous is the last process of the real server, and shortage the record with which it was started.
	previous *supervisor.Process
	shortage Shortage
}

// FindVersion runs mysqld --version.
func FindVersion(ctx context.Context, sup *supervisor.Supervisor, path string) (version.MySQL, error) {
	out, err := sup.Output(ctx, path, "--no-defaults", "--version")
	if err != nil {
		return version.MySQL{}, fmt.Errorf("get the mysqld version: %w", err)
	}
	v, err := version.ParseBanner(string(out))
	if err != nil {
		return version.MySQL{}, fmt.Errorf("get the mysqld version: %w", err)
	}
	return v, version.Supported(v)
}

// settings reads the user's MySQL settings as of the pod's creation.
func (l *Launcher) settings() (mycnf.Settings, error) {
	raw, err := os.ReadFile(l.Paths.Settings())
	if err != nil {
		return mycnf.Settings{}, fmt.Errorf("read settings: %w", err)
	}
	var s mycnf.Settings
	if err := json.Unmarshal(raw, &s); err != nil {
		return mycnf.Settings{}, fmt.Errorf("read settings: %w", err)
	}
	return s, nil
}

// Start starts the real server with the identity of its datadir. It starts read-only and offline, neither receiving nor
// acknowledging, with all replication accounts locked and the operator's passwords set from the Secret.
func (l *Launcher) Start(id Identity) (*Server, error) {
	credentials, err := l.Paths.ReadCredentials()
	if err != nil {
		return nil, err
	}
	if err := l.recordShortage(); err != nil {
		return nil, err
	}
	options, err := l.prepare(credentials, id)
	if err != nil {
		return nil, err
	}
	flags := mycnf.SafetyFlags(mycnf.Server{
		Paths:    l.paths(l.Paths.Datadir(), l.Paths.Socket(), l.Paths.InitFile()),
		ServerID: id.ServerID(), ReportHost: l.Instance,
		BindAddress: l.BindAddress, Port: l.Port, AdminPort: l.AdminPort,
	})
	// The packages binloghold, scheduler and querylog manage these settings, whatever my.cnf says.
	flags = append(flags, "--binlog-expire-logs-auto-purge=OFF", "--event-scheduler=OFF",
		"--slow-query-log-file="+l.Paths.SlowLog(), "--general-log-file="+l.Paths.GeneralLog())
	config := mysql.Config{
		Socket: l.Paths.Socket(), User: naming.AccountManager, Password: credentials.Manager, Prefix: naming.AccountPrefix,
	}
	s, err := l.startGuarded(append(flags, options...), config)
	if err != nil {
		return nil, err
	}
	s.Credentials, l.previous = credentials, s.Process
	s.killAtShutdown(l.Log)
	return s, nil
}

// prepare writes the files that mysqld reads at startup, and returns the options that depend on the data.
func (l *Launcher) prepare(c layout.Credentials, id Identity) ([]string, error) {
	settings, err := l.settings()
	if err != nil {
		return nil, err
	}
	settings, statements, err := splitSettings(settings)
	if err != nil {
		return nil, err
	}
	cnf, err := mycnf.Render(ConfigInput(l.Paths, settings, l.Version, l.MemoryLimit))
	if err != nil {
		return nil, err
	}
	if err := os.WriteFile(l.Paths.MyCnf(), cnf, fileMode); err != nil {
		return nil, fmt.Errorf("write my.cnf: %w", err)
	}
	if l.Version.Series() == version.Series80 {
		statements = mysql.InitFile80(Accounts(c)) + statements
	}
	options, keepCharset := charsetOf(l.Paths.Datadir(), settings)
	keyOptions, keepKeys := foreignKeysOf(l.Paths.Datadir(), settings, l.Version, id)
	options, statements = append(options, keyOptions...), statements+keepCharset+keepKeys
	// Last, because the server skips everything after a component that the image lacks.
	statements += mysql.InstallComponents(mycnf.Components(l.Version, settings.Components))
	if err := os.WriteFile(l.Paths.InitFile(), []byte(mysql.InitFile(Accounts(c))+statements), fileMode); err != nil {
		return nil, fmt.Errorf("write init file: %w", err)
	}
	return options, errors.Join(numberBinlogs(l.Paths.Datadir()), WriteAuto(l.Paths.Datadir(), id))
}

// Accounts returns the accounts that every server has, with these passwords.
func Accounts(c layout.Credentials) mysql.Accounts {
	var members []string
	for ordinal := range naming.MaxInstances {
		members = append(members, naming.AccountReplication(ordinal))
	}
	return mysql.Accounts{
		Members:     members,
		ManagerUser: naming.AccountManager, ManagerPassword: c.Manager,
		CloneUser: naming.AccountClone, ClonePassword: c.Clone,
		CatchupUser: naming.AccountCatchup, CatchupPassword: c.Catchup,
		BackupUser: naming.AccountBackup, BackupPassword: naming.BackupPassword(c.Clone),
		LoaderUser: naming.AccountLoader, LoaderPassword: naming.LoaderPassword(c.Clone),
		ShellUser: naming.AccountShell, ShellReader: naming.AccountShellReader,
		Owner: c.Owner, OwnerPassword: c.OwnerPassword, SecretUser: naming.AccountSecret,
	}
}

func (l *Launcher) paths(datadir, socket, initFile string) mycnf.Paths {
	return mycnf.Paths{
		Config: l.Paths.MyCnf(), Datadir: datadir, Socket: socket, PIDFile: l.Paths.PIDFile(), Tmpdir: l.Paths.Tmp,
		InitFile: initFile, TLSCA: l.Paths.CA(), TLSCert: l.Paths.Cert(), TLSKey: l.Paths.Key(),
	}
}

// StartScratch starts the scratch server on its own datadir.
func (l *Launcher) StartScratch() (*Server, error) {
	settings, err := l.settings()
	if err != nil {
		return nil, err
	}
	paths := l.paths(l.Paths.Scratch(), l.Paths.ScratchSocket(), "")
	paths.PIDFile = l.Paths.ScratchSocket() + ".pid"
	flags := append(mycnf.ScratchFlags(paths), mycnf.FixedFlags(settings)...)
	return l.start(flags, mysql.Config{Socket: l.Paths.ScratchSocket(), User: "root"})
}

func (l *Launcher) start(args []string, config mysql.Config) (*Server, error) {
	// Remove a stale socket and its lock file. The lock file names a PID, and PIDs restart at 1 in a new container. If
	// that PID now belongs to another process, mysqld would refuse to start for the life of the pod.
	for _, left := range []string{config.Socket, config.Socket + ".lock"} {
		if err := os.Remove(left); err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil, fmt.Errorf("remove old socket: %w", err)
		}
	}
	db, err := mysql.Open(config)
	if err != nil {
		return nil, err
	}
	log := &errorLog{}
	process, err := l.Supervisor.Start(l.command(args, log))
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return newServer(process, db, log), nil
}

// Initialize creates a datadir in dir and runs the statements in first. Canceling ctx kills mysqld.
func (l *Launcher) Initialize(ctx context.Context, dir, first string) error {
	settings, err := l.settings()
	if err != nil {
		return err
	}
	args := slices.Concat(mycnf.InitializeFlags(l.paths(dir, "", "")), mycnf.FixedFlags(settings),
		mycnf.CollationFlags(settings, mysql.DefaultCharset))
	if first != "" {
		path := l.Paths.InitFile()
		if err := os.WriteFile(path, []byte(first), fileMode); err != nil {
			return fmt.Errorf("write init file: %w", err)
		}
		defer func() { _ = os.Remove(path) }() // the file is in memory, and the next start overwrites it
		args = append(args, "--init-file="+path)
	}
	log := &errorLog{}
	process, err := l.Supervisor.Start(l.command(args, log))
	if err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return errors.Join(ctx.Err(), process.Kill())
	case <-process.Exited():
	}
	if err := process.Err(); err != nil {
		if text := log.lastError(); text != "" {
			err = fmt.Errorf("%w: %s", err, text)
		}
		return fmt.Errorf("initialize %s: %w", filepath.Base(dir), err)
	}
	return nil
}

func (l *Launcher) command(args []string, log *errorLog) supervisor.Command {
	var filter errorlog.Filter
	c := supervisor.Command{
		Path: l.Paths.Mysqld, Args: slices.Concat(args, l.Extra), Cgroup: l.Paths.Cgroup,
		DefaultEnv: mycnf.AllocatorEnvironment(runtime.GOMAXPROCS(0), cmp.Or(l.Paths.Cgroup.MemoryLimit(), l.MemoryLimit)),
		Output: func(line string) {
			keepLine(l.Paths.ErrorLog(), line)
			l.logLine(filter.Next(line), log)
		},
	}
	if l.Paths.Cgroup != "" { // outside a container, every other process would rank above mysqld
		c.Nice = serverNice
	}
	return c
}

// logLine forwards a line of mysqld's log and records it in seen.
func (l *Launcher) logLine(e errorlog.Line, seen *errorLog) {
	if e.Message == "" {
		return
	}
	seen.add(e, time.Now())
	log := l.Log.WithName("mysqld")
	values := []any{"priority", e.Priority, "code", e.Code, "subsystem", e.Subsystem, "thread", e.Thread}
	if e.Code == "" {
		values = nil
	}
	if e.Priority == priorityError {
		log.Error(nil, e.Message, values...)
		return
	}
	log.Info(e.Message, values...)
}
