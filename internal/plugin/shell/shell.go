// SPDX-License-Identifier: Apache-2.0

package shell

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"

	"github.com/spf13/cobra"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/innodb"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// clientScript starts the mysql client with the password in the file $0. The password never leaves the pod and is on
// no command line.
const clientScript = `MYSQL_PWD=$(cat "$0") && export MYSQL_PWD MYSQL_HISTFILE=/dev/null && exec mysql "$@"`

// endMark follows the last statement of complete input. It is white space, so that it changes no statement.
const endMark = " \t\t \t   \t\t\t  \t \t\t\t\t   \t \t  "

// guardedScript is clientScript for input that ends with endMark. The client runs an unterminated statement when its
// input ends, and a lost connection ends it at any byte. Without the mark, the script therefore adds text that makes
// the statement invalid, also from within a comment or a string.
func guardedScript() string {
	return fmt.Sprintf(`{ [ "$(tee /dev/fd/3 | tail -c %d)" = '%s' ] || printf '\n*/ incomplete input ('; } 3>&1 | { %s; }`,
		len(endMark), endMark, clientScript)
}

// promptEnd ends the prompt of an interactive session.
const promptEnd = "]> "

// shellOptions are the flags of `shell`. A nil pointer means that the flag was not given.
type shellOptions struct {
	replica, skipGTIDs, skipColumnNames bool
	execute, database                   *string
}

// shellTarget is where a shell logs in, and as whom.
type shellTarget struct {
	pod, account, database string
	// disablesCommands is true if the client needs an option to accept its own commands, such as \G.
	disablesCommands bool
	// sqlMode is the mode that the spec sets, if any.
	sqlMode string
	// standby is true if no instance of this site accepts writes.
	standby bool
}

// Command returns `kubectl mysql shell`.
func Command(open cli.Opener) *cobra.Command {
	var o shellOptions
	command := &cobra.Command{
		Use:   "shell NAME [INSTANCE]",
		Short: "Open a SQL shell, run statements or load a dump",
		Long: `Run the mysql client on the primary, or read-only on a replica. Statements come from the terminal, from --execute
or from standard input.

On the primary the session can manage data and accounts. It cannot change global variables, turn off the binlog or write
to the mysql schema, so everything that it writes reaches the replicas.

MyISAM, MEMORY, ARCHIVE and CSV tables in standard input are converted to InnoDB, and a note lists them.`,
		Example: `  kubectl mysql shell my-cluster
  kubectl mysql shell my-cluster --replica -e 'SELECT COUNT(*) FROM orders'
  kubectl mysql shell my-cluster --skip-gtids < dump.sql`,
		RunE: open.OnCluster(func(ctx context.Context, s cli.Session, cluster *mysqlv1.MySQLCluster, args []string) error {
			target, err := o.target(cluster, args)
			if err != nil {
				return err
			}
			return shell(ctx, s, target, o)
		}),
	}
	flags := command.Flags()
	flags.BoolVar(&o.replica, "replica", false, "Open a read-only session on a replica.")
	flags.BoolVar(&o.skipGTIDs, "skip-gtids", false, "Skip the statements of a mysqldump file that set GTID_PURGED and SQL_LOG_BIN.")
	flags.BoolVarP(&o.skipColumnNames, "skip-column-names", "N", false, "Do not print column names.")
	flags.FuncP("execute", "e", "Run these `statements` and exit.", func(v string) error {
		if o.execute != nil {
			v = *o.execute + " " + v // as the mysql client does
		}
		o.execute = &v
		return nil
	})
	flags.FuncP("database", "D", "The default `database`; empty for none. The default is the application's database.", func(v string) error {
		o.database = &v
		return nil
	})
	return command
}

// target selects the instance and the account. Only a session that was opened for the primary gets the account that
// can write, so that a session on a replica stays read-only if the status is outdated or the replica is promoted.
func (o shellOptions) target(c *mysqlv1.MySQLCluster, args []string) (shellTarget, error) {
	instance, i, err := cli.Selector{Replica: o.replica}.Running(c, args)
	if err != nil {
		return shellTarget{}, err
	}
	sqlMode, _ := mycnf.Value(mycnf.Merge(c.Spec.MySQL.Config, c.Spec.MySQL.MyCnf), "sql_mode")
	t := shellTarget{
		pod: instance, account: naming.AccountShellReader, database: applicationDatabase(c),
		disablesCommands: strings.HasPrefix(i.Version, "9."), sqlMode: sqlMode, standby: cli.IsStandby(c),
	}
	if instance == cli.HAStatus(c).Primary && !o.replica {
		t.account = naming.AccountShell
	}
	if o.database != nil {
		t.database = *o.database
	}
	return t, nil
}

// applicationDatabase returns the database that the Secret <name>-app names, without reading the Secret.
func applicationDatabase(c *mysqlv1.MySQLCluster) string {
	const byDefault = "app"
	if origin := c.Status.Origin; origin != nil {
		return cmp.Or(origin.Database, byDefault)
	}
	if b := c.Spec.Bootstrap; b != nil && b.InitDB != nil {
		return cmp.Or(b.InitDB.Database, byDefault)
	}
	return byDefault
}

// command returns the command that runs the mysql client in the pod. It does not reconnect, because it would continue
// without the session's transaction and variables, possibly on an instance that has changed its role.
func (t shellTarget) command(script string, options ...string) []string {
	command := []string{
		"sh", "-c", script, path.Join(naming.PathInternal, naming.KeyManagerPassword),
		"--no-defaults", "--socket=" + path.Join(naming.PathRun, naming.FileSocket), "--user=" + t.account,
		"--skip-reconnect", "--connect-timeout=10", "--default-character-set=utf8mb4", "--max-allowed-packet=1G",
	}
	if t.database != "" {
		command = append(command, "--database="+t.database)
	}
	return append(command, options...)
}

// clientOptions returns the options that do not depend on how the input is sent.
func clientOptions(s cli.Session, t shellTarget, o shellOptions) []string {
	var options []string
	if o.skipColumnNames {
		options = append(options, "--skip-column-names")
	}
	if t.disablesCommands && (o.execute != nil || isTerminal(s.Streams.In)) {
		options = append(options, "--commands")
	}
	return options
}

func shell(ctx context.Context, s cli.Session, t shellTarget, o shellOptions) error {
	options := clientOptions(s, t, o)
	if o.execute == nil && isTerminal(s.Streams.In) {
		return interact(ctx, s, t, t.command(editorScript()+clientScript, append(options, "--prompt="+t.pod+` [\d`+promptEnd)...))
	}
	if isTerminal(s.Streams.Out) {
		options = append(options, "--table")
	}
	var input io.Reader
	if o.execute != nil {
		// Not as an argument: statements can contain passwords, and the API server's audit log records arguments.
		input = checked(ctx, s, t, strings.NewReader(*o.execute+"\n"))
	} else {
		// Without this, the client would rewrite line endings in the data and run commands such as `system` in the pod.
		options = append(options, "--binary-mode")
		converter := innodb.NewConverter(checked(ctx, s, t, s.Streams.In), t.sqlMode)
		defer noteConversions(s, converter) // also after an error, because earlier statements stay committed
		input = converter
	}
	if o.skipGTIDs {
		input = withoutGTIDStatements(input)
	}
	if err := runStatements(ctx, s, t, input, options); err != nil {
		return err
	}
	if o.execute == nil && t.account == naming.AccountShell {
		warnOfMissingDefiners(ctx, s, t)
	}
	return nil
}

// runStatements sends input to the mysql client, which stops at the first error.
func runStatements(ctx context.Context, s cli.Session, t shellTarget, input io.Reader, options []string) error {
	stopped := errors.New("the client stopped at an error")
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	in, failure := &trackedReader{reader: io.MultiReader(input, strings.NewReader("\n"+endMark))}, &errorTail{failed: make(chan struct{}, 1)}
	session := newSessionLock()
	go awaitExit(ctx, failure.failed, func() { cancel(stopped) })
	err := s.Exec(ctx, t.pod, cli.Process{
		Command: t.command(guardedScript(), append(options, session.option())...),
		In:      in, Out: s.Streams.Out, ErrOut: io.MultiWriter(s.Streams.ErrOut, failure),
	})
	if errors.Is(context.Cause(ctx), stopped) {
		err = stopped
	} else if ctx.Err() != nil {
		return session.kill(context.WithoutCancel(ctx), s, t)
	}
	if remedy := failure.remedy(t); err != nil && remedy != "" {
		return errors.New(remedy)
	}
	if end := in.end.Load(); err == nil || end != nil && !errors.Is(*end, io.EOF) {
		err = in.unfinished()
	}
	if err != nil {
		return fmt.Errorf("run mysql in %s: %w", t.pod, err)
	}
	return nil
}
