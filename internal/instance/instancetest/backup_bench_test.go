// SPDX-License-Identifier: Apache-2.0

//go:build bench

package instancetest

import (
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

var (
	benchManager  = flag.String("backup.manager", "", "path of the manager binary")
	benchBaseline = flag.String("backup.baseline", "", "path of another release's manager binary, to compare backups with")
	benchSizes    = flag.String("backup.mib", "", "sizes of the sysbench data in MiB, separated by spaces")
	benchSeconds  = flag.Int("backup.seconds", 0, "duration of each sysbench run")
	benchReplayed = flag.Int("backup.transactions", 100000, "number of transactions to replay")
	benchPairs    = flag.Int("backup.pairs", 2, "pairs of sysbench runs with and without the archiver")
)

const (
	benchPrimary, benchReplica = "db-0", "db-1"
	benchSpare                 = "db-2"
	benchSnapshot              = "bench"
	benchUser                  = "sysbench"
	benchTables                = 4
	// benchRowBytes is slightly below the size of a sysbench row with its index, so the data is not smaller than asked.
	benchRowBytes = 225
)

// backupFigures are the results for one size. Times are in seconds, latencies in milliseconds and sizes in MiB.
type backupFigures struct {
	data                      float64
	backup, dump              float64
	restore, verified, reload float64
	transactions              float64
	replay, serialReplay      float64
	table, pipedTable         float64
	p99With, p99Without       float64
	// latencyLow and latencyHigh bound the ratio of the two latencies with 95% confidence.
	latencyLow, latencyHigh float64

	backupPeak, restorePeak, archiverPeak float64
}

// TestBackupBenchmark is run by `make bench-backup`. It fails if data is wrong, never because a target is missed.
func TestBackupBenchmark(t *testing.T) {
	var results []backupFigures
	forEachSize(t, func(t *testing.T, mib int) { t.Helper(); results = append(results, measureBackups(t, mib)) })
	if len(results) > 0 {
		_, _ = fmt.Fprint(os.Stdout, backupTable(results))
	}
}

func forEachSize(t *testing.T, measure func(t *testing.T, mib int)) {
	t.Helper()
	if *benchManager == "" || *benchSizes == "" || *benchSeconds < 1 {
		t.Fatal("run this with make bench-backup, and set BACKUP_MIB and BACKUP_SECONDS to positive numbers")
	}
	for size := range strings.FieldsSeq(*benchSizes) {
		mib, err := strconv.Atoi(size)
		if err != nil || mib < 1 {
			t.Fatalf("BACKUP_MIB has %q; write sizes in MiB, such as \"205 2048\"", size)
		}
		// A world is a parallel test. The outer test waits for it, so that two sizes never run together.
		t.Run(size+"MiB", func(t *testing.T) {
			t.Run("measure", func(t *testing.T) { measure(t, mib) })
		})
	}
}

func backupTable(results []backupFigures) string {
	var table strings.Builder
	row := func(name, target, format string, value func(backupFigures) float64) {
		fmt.Fprintf(&table, "| %s |", name)
		for _, f := range results {
			fmt.Fprintf(&table, " "+format+" |", value(f))
		}
		fmt.Fprintf(&table, " %s |\n", target)
	}
	type f = backupFigures
	table.WriteString("\n")
	row("Data", "Target", "%.0f MiB", func(r f) float64 { return r.data })
	table.WriteString("|---|" + strings.Repeat("--:|", len(results)) + "---|\n")
	row("Physical backup", "", "%.1f s", func(r f) float64 { return r.backup })
	row("`mysqldump \\| zstd -1`", "", "%.1f s", func(r f) float64 { return r.dump })
	row("Backup speedup", "at least 1.5, from 1 GiB", "%.2f", func(r f) float64 { return r.dump / r.backup })
	row("Restore until verified", "", "%.1f s", func(r f) float64 { return r.verified })
	row("Restore until the instance runs", "", "%.1f s", func(r f) float64 { return r.restore })
	row("Reload of the dump", "", "%.1f s", func(r f) float64 { return r.reload })
	row("Restore speedup", "at least 12, from 1 GiB", "%.2f", func(r f) float64 { return r.reload / r.restore })
	row("Transactions to replay", "", "%.0f", func(r f) float64 { return r.transactions })
	row("Replay", "", "%.1f s", func(r f) float64 { return r.replay })
	row("`mysqlbinlog \\| mysql`", "", "%.1f s", func(r f) float64 { return r.serialReplay })
	row("Replay speedup", "at least 4, from 1 GiB", "%.2f", func(r f) float64 { return r.serialReplay / r.replay })
	row("Restore of one table of four", "", "%.1f s", func(r f) float64 { return r.table })
	row("Full restore, then `mysqldump \\| mysql`", "", "%.1f s", func(r f) float64 { return r.restore + r.pipedTable })
	row("Table restore speedup", "at least 2", "%.2f", func(r f) float64 { return (r.restore + r.pipedTable) / r.table })
	row("p99 commit latency without the archiver", "", "%.2f ms", func(r f) float64 { return r.p99Without })
	row("p99 commit latency with the archiver", "", "%.2f ms", func(r f) float64 { return r.p99With })
	row("Latency change", "at most +10%", "%+.0f%%", func(r f) float64 { return 100 * (r.p99With/r.p99Without - 1) })
	row("95% confidence interval, from", "", "%+.0f%%", func(r f) float64 { return 100 * (r.latencyLow - 1) })
	row("95% confidence interval, to", "", "%+.0f%%", func(r f) float64 { return 100 * (r.latencyHigh - 1) })
	row("Peak memory of the backup", "under 256 MiB", "%.0f MiB", func(r f) float64 { return r.backupPeak })
	row("Peak memory of the restore", "under 256 MiB", "%.0f MiB", func(r f) float64 { return r.restorePeak })
	row("Peak memory of the archiver", "under 256 MiB", "%.0f MiB", func(r f) float64 { return r.archiverPeak })
	return table.String() + "\n"
}

// backupBench is a cluster of two instances with sysbench data, a spare instance for a restore, and a bucket.
type backupBench struct {
	backupFigures

	w    *world
	base task.Task
	// rows is the number of rows in each table.
	rows int
}

func newBackupBench(t *testing.T, mib int) *backupBench {
	t.Helper()
	w := newWorld(t, 3)
	settings, err := json.Marshal(mycnf.Settings{Config: map[string]string{"innodb_buffer_pool_size": "512M"}})
	w.must(err)
	for _, n := range w.instances {
		w.must(os.WriteFile(n.setup.Paths.Settings(), settings, 0o600))
	}
	w.build(2)
	b := &backupBench{w: w, base: w.tasks().base, rows: mib << 20 / benchRowBytes / benchTables}
	b.base.IdentityFile = "" // the baseline does not encrypt either
	b.base.Cluster.Instances = b.base.Cluster.Instances[:2]
	b.load()
	return b
}

func measureBackups(t *testing.T, mib int) backupFigures {
	t.Helper()
	b := newBackupBench(t, mib)
	w := b.w
	b.measureLatency()
	dump := b.measureBackup()
	atBackup := checksums(w.admin(benchPrimary))
	b.measureRestore(atBackup)
	binlogs := b.writeBinlogs()
	atEnd, all := checksums(w.admin(benchPrimary)), b.executed()
	b.measureOneTable(atBackup)
	for _, n := range w.instances {
		n.end()
	}
	b.measureBaseline(dump, binlogs, atEnd)
	b.measureReplay(all)
	return b.backupFigures
}

// sysbenchCommand returns a command for the primary.
func (b *backupBench) sysbenchCommand(workload, command string, options ...string) *exec.Cmd {
	args := slices.Concat([]string{
		workload, "--db-driver=mysql", "--mysql-socket=" + b.w.instances[benchPrimary].setup.Paths.Socket(),
		"--mysql-user=" + benchUser, "--mysql-password=" + benchUser, "--mysql-db=" + database,
		"--threads=4", "--rand-type=uniform", "--percentile=99",
	}, options, []string{command})
	return exec.CommandContext(b.w.t.Context(), "sysbench", args...)
}

func (b *backupBench) sysbench(workload, command string, options ...string) string {
	b.w.t.Helper()
	out, err := b.sysbenchCommand(workload, command, options...).CombinedOutput()
	if err != nil || strings.Contains(string(out), "FATAL") { // prepare exits with 0 after an error
		b.w.t.Fatalf("sysbench %s %s: %v\n%s", workload, command, err, out)
	}
	return string(out)
}

func runOptions(tables, rows, seconds int) []string {
	return []string{"--tables=" + strconv.Itoa(tables), "--table-size=" + strconv.Itoa(rows), "--time=" + strconv.Itoa(seconds)}
}

func (b *backupBench) number(text string) float64 {
	b.w.t.Helper()
	value, err := strconv.ParseFloat(text, 64)
	b.w.must(err)
	return value
}

func (b *backupBench) executed() string {
	return b.w.admin(benchPrimary).query("SELECT @@GLOBAL.gtid_executed")
}

// awaitReplica keeps a backlog of the replica's applier out of the next measurement.
func (b *backupBench) awaitReplica() {
	all := set(b.executed())
	b.w.awaitLong("the replica has caught up", func() bool {
		return set(b.w.snapshot(benchReplica).GetGtid().GetExecuted()).Contains(all)
	})
}

func checksums(s *session) string {
	var sums []string
	for i := range benchTables {
		sums = append(sums, s.query(fmt.Sprintf("CHECKSUM TABLE %s.sbtest%d", database, i+1)))
	}
	return strings.Join(sums, "\n")
}

func (b *backupBench) expectChecksums(s *session, want string) {
	b.w.t.Helper()
	if got := checksums(s); got != want {
		b.w.t.Fatalf("checksums:\n%s\nwant:\n%s", got, want)
	}
}

func (b *backupBench) load() {
	// The application's account requires TLS, which sysbench does not use on a socket.
	admin := b.w.admin(benchPrimary)
	admin.exec("CREATE USER " + benchUser + " IDENTIFIED BY '" + benchUser + "'")
	admin.exec("GRANT ALL ON " + database + ".* TO " + benchUser)
	b.sysbench("oltp_write_only", "prepare", runOptions(benchTables, b.rows, 0)...)
	app := b.w.connect(benchPrimary)
	for i := range benchTables {
		app.query(fmt.Sprintf("ANALYZE TABLE sbtest%d", i+1))
	}
	b.data = b.number(app.query(`SELECT SUM(DATA_LENGTH + INDEX_LENGTH) / 1048576 FROM information_schema.TABLES
		WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME LIKE 'sbtest%'`))
	b.awaitReplica()
}

func (p *taskProcess) peakMiB() float64 { return float64(p.peakKiB) / 1024 }

// withArchiver runs work while an archiver is connected, which has no backlog before and after it.
func (b *backupBench) withArchiver(work func()) {
	t := b.base
	t.Kind = task.KindArchive
	archiver := b.w.startTask(t)
	catchUp := func() {
		all := set(b.executed())
		archiver.await("everything is archived", func(s task.Status) bool {
			return s.Archive != nil && s.Archive.Primary != "" && set(s.Archive.GTIDSet).Contains(all)
		})
	}
	catchUp()
	work()
	catchUp()
	archiver.stop()
	b.archiverPeak = max(b.archiverPeak, archiver.peakMiB())
}

// measureLatency runs the two cases in pairs of alternating order, so that a drift of the machine affects both. Each
// transaction is one UPDATE of a cached row, so its latency is that of the commit. The means are geometric.
func (b *backupBench) measureLatency() {
	p99 := func() float64 {
		defer b.awaitReplica()
		out := b.sysbench("oltp_update_non_index", "run", runOptions(1, min(b.rows, 10000), *benchSeconds)...)
		match := regexp.MustCompile(`99th percentile:\s*([\d.]+)`).FindStringSubmatch(out)
		if match == nil {
			b.w.t.Fatalf("sysbench printed no percentile:\n%s", out)
		}
		return b.number(match[1])
	}
	p99() // fills the buffer pool
	var with, without, ratios []float64
	for i := range max(2, *benchPairs) {
		pair := []func(){
			func() { b.withArchiver(func() { with = append(with, math.Log(p99())) }) },
			func() { without = append(without, math.Log(p99())) },
		}
		pair[i%2]()
		pair[1-i%2]()
		ratios = append(ratios, with[i]-without[i])
	}
	b.p99With, b.p99Without = math.Exp(mean(with)), math.Exp(mean(without))
	b.latencyLow, b.latencyHigh = math.Exp(mean(ratios)-margin(ratios)), math.Exp(mean(ratios)+margin(ratios))
}

func mean(values []float64) (sum float64) {
	for _, value := range values {
		sum += value
	}
	return sum / float64(len(values))
}

// margin returns half the width of the 95% confidence interval of the mean. The quantile of Student's distribution is
// within 1% from six values.
func margin(values []float64) float64 {
	var squares float64
	for _, value := range values {
		squares += math.Pow(value-mean(values), 2)
	}
	freedom := float64(len(values) - 1)
	quantile := 1.96 + 2.37/freedom + 2.82/(freedom*freedom)
	return quantile * math.Sqrt(squares/freedom/float64(len(values)))
}

// pipeline returns the seconds that a shell script takes. Its arguments are $1 and so on, and the array login holds the
// options of a MySQL client that connects as the manager's account.
func (b *backupBench) pipeline(socket, password, script string, args ...string) float64 {
	b.w.t.Helper()
	script = `login=(--no-defaults --socket="$SOCKET" --user=` + naming.AccountManager + `); ` + script
	cmd := exec.CommandContext(b.w.t.Context(), "bash", append([]string{"-o", "pipefail", "-c", script, "bash"}, args...)...)
	cmd.Env = []string{b.w.programPath(), "SOCKET=" + socket, "MYSQL_PWD=" + password}
	began := time.Now()
	if out, err := cmd.CombinedOutput(); err != nil {
		b.w.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return time.Since(began).Seconds()
}

// timeBackup takes a physical backup.
func (b *backupBench) timeBackup(id, donor string) (seconds, peakMiB float64) {
	t := b.base
	t.Kind, t.Backup = task.KindBackup, &task.Backup{ID: id, Method: plan.Physical, Donors: []string{donor}}
	backup := b.w.startTask(t)
	stored := backup.wait().Backup.Size
	b.w.t.Logf("backup %s stored %d MiB; %s", id, stored>>20, regexp.MustCompile(`"earlyParts[^}]*`).Find(backup.log.Bytes()))
	return backup.ended.Sub(backup.began).Seconds(), backup.peakMiB()
}

// measureBackup backs up the replica in both ways, and returns the file of the dump.
func (b *backupBench) measureBackup() string {
	b.backup, b.backupPeak = b.timeBackup(benchSnapshot, benchReplica)
	file := filepath.Join(b.w.dir, "dump.zst")
	b.dump = b.pipeline(b.w.instances[benchReplica].setup.Paths.Socket(), b.w.secrets[naming.KeyManagerPassword],
		`mysqldump "${login[@]}" --single-transaction --set-gtid-purged=OFF --databases "$1" | zstd -1 > "$2"`, database, file)
	return file
}

// writeBinlogs archives the transactions that are replayed later, and returns the primary's files that hold them.
func (b *backupBench) writeBinlogs() []string {
	admin := b.w.admin(benchPrimary)
	admin.exec("FLUSH BINARY LOGS")
	first, _, _ := strings.Cut(admin.query("SHOW BINARY LOG STATUS"), "\t")
	before := set(b.executed())
	b.withArchiver(func() {
		b.sysbench("oltp_write_only", "run", append(runOptions(benchTables, b.rows, 0), "--threads=16", "--events="+strconv.Itoa(*benchReplayed))...)
	})
	b.transactions = float64(set(b.executed()).Subtract(before).Count())

	directory := filepath.Dir(admin.query("SELECT @@log_bin_basename"))
	var files []string
	for line := range strings.Lines(admin.query("SHOW BINARY LOGS")) {
		if name, _, _ := strings.Cut(line, "\t"); name >= first {
			files = append(files, filepath.Join(directory, name))
		}
	}
	admin.exec("FLUSH BINARY LOGS") // closes the last of these files
	return files
}

// measureBaseline reloads the dump and replays the binlogs with the client programs. Their server has the buffer pool
// and the relaxed durability of a restore Job, so that only the method differs.
func (b *backupBench) measureBaseline(dump string, binlogs []string, want string) {
	ctx, programs, directory := b.w.t.Context(), tempserver.Programs{Dir: b.w.bin}, filepath.Join(b.w.dir, "baseline")
	b.w.must(programs.Initialize(ctx, directory))
	start := func() *tempserver.Server {
		server, err := programs.Start(ctx, directory, tempserver.LoadFlags()...)
		b.w.must(err)
		b.w.t.Cleanup(server.Kill)
		return server
	}
	server := start()
	b.reload = b.pipeline(server.Socket, server.Password, `zstd -dc "$1" | mysql "${login[@]}"`, dump)
	b.w.must(server.Stop(ctx))

	server = start() // with a cold buffer pool, as in a restore
	b.serialReplay = b.pipeline(server.Socket, server.Password, `mysqlbinlog --no-defaults "$@" | mysql "${login[@]}"`, binlogs...)
	b.expectChecksums(&session{w: b.w, db: server.DB}, want)
	server.Kill()
	b.w.must(os.RemoveAll(directory))
}

// startRestore returns a restore task that offers verified data.
func (b *backupBench) startRestore(target *task.Restore) (*taskProcess, *task.RestoreResult) {
	target.Port, target.OwnerPasswordFile = mysqld.FreePort(b.w.t), b.w.file(b.w.secrets[naming.KeyAppPassword])
	t := b.base
	if t.Kind, t.Restore = task.KindRestore, target; target.Staged {
		t = tasks{w: b.w, base: b.base}.stagedOn(b.w.instances[benchSpare], *target)
	}
	syscall.Sync() // the server would otherwise wait for what earlier steps have written to the same disk
	job := b.w.startTask(t)
	return job, job.await("the data is verified", func(s task.Status) bool { return s.Stage == task.StageServing }).Restore
}

// measureReplay includes the download of the binlogs and the start of the server.
func (b *backupBench) measureReplay(want string) {
	job, result := b.startRestore(&task.Restore{})
	job.stop()
	if !set(result.GTIDSet).Equal(set(want)) {
		b.w.t.Fatalf("the latest point is %s; want %s", result.GTIDSet, want)
	}
	b.replay = job.lastBegan(task.StageServing).Sub(job.lastBegan(task.StageReplaying)).Seconds()
	b.restorePeak = max(b.restorePeak, job.peakMiB())
}

// measureRestore restores the backup into an empty instance whose manager is already running.
func (b *backupBench) measureRestore(want string) {
	w, spare := b.w, b.w.instances[benchSpare]
	spare.start()
	w.awaitEmpty(spare.name)

	job, result := b.startRestore(&task.Restore{SnapshotID: benchSnapshot, Staged: true})
	spare.takeStaged(result.GTIDSet)
	w.awaitLong("the instance runs on the restored data", func() bool {
		s := w.snapshot(spare.name)
		return s.GetState() == wire.State_STATE_RUNNING && s.GetMarker().GetInitialized() && s.GetServer() != nil
	})
	b.restore = time.Since(job.began).Seconds()
	job.stop()
	b.verified, b.restorePeak = job.lastBegan(task.StageServing).Sub(job.began).Seconds(), max(b.restorePeak, job.peakMiB())
	b.expectChecksums(w.admin(spare.name), want)
}
