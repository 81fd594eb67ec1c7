// SPDX-License-Identifier: Apache-2.0

//go:build bench

package instancetest

import (
	"database/sql"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

var (
	versusSizes   = flag.String("versus.sizes", "", "memory limits in MiB, separated by spaces")
	versusSeconds = flag.Int("versus.seconds", 0, "duration of each run")
	versusRounds  = flag.Int("versus.rounds", 0, "number of pairs of runs")
	versusOptions = flag.String("versus.options", "", "further options of the instance's mysqld, separated by spaces")
)

const (
	versusClients = 8
	// dataPercent is the size of the data, and mostPoolPercent the plain server's largest pool, relative to the limit.
	dataPercent, mostPoolPercent = 45, 70
	// storedRowBytes is a sysbench row with its index, and cachedRows is a number of them that fits into every pool.
	storedRowBytes, cachedRows = 245, 25000
)

// contender is one of the two servers.
type contender struct {
	socket string
	port   int
	memory cgroup.Dir
	// moveToSlowDisk restarts it.
	moveToSlowDisk func()
}

// versus is an instance and a plain mysqld, each in the same memory limit.
type versus struct {
	*world
	limit       int64
	rows        int
	ours, plain *contender
	table       *strings.Builder
}

// TestPlainBenchmark is run by `make bench-plain`. It fails on an OOM kill, never because a target is missed.
func TestPlainBenchmark(t *testing.T) {
	if *versusSizes == "" || *versusSeconds < 1 || *versusRounds < 1 {
		t.Fatal("run this with make bench-plain; VERSUS_SECONDS and VERSUS_ROUNDS must be at least 1")
	}
	var table strings.Builder
	t.Cleanup(func() {
		_, _ = fmt.Fprintf(os.Stdout, "\n| Limit | Workload | Instance, per second | Plain | Ratio (range) | Target |\n|---|---|--:|--:|--:|--:|\n%s\n", &table)
	})
	for size := range strings.FieldsSeq(*versusSizes) {
		t.Run(size+"Mi", func(t *testing.T) {
			mebibytes, err := strconv.ParseInt(size, 10, 64)
			if err != nil {
				t.Fatalf("VERSUS_SIZES needs numbers of MiB: %v", err)
			}
			v := &versus{limit: mebibytes << 20, rows: int(mebibytes << 20 / 100 * dataPercent / storedRowBytes / benchTables), table: &table}
			v.startInstance(t)
			v.startPlain()
			v.both(v.load)
			v.compare("Cached point selects", "0.95", v.sysbench("oltp_point_select", cachedRows))
			v.compare("Cached `oltp_read_write`", "0.95", v.sysbench("oltp_read_write", cachedRows))
			v.compare("Short TLS connections", "0.95", v.connections)
			v.compareOnAllRows("", "0.95")
			v.both(func(c *contender) { c.moveToSlowDisk() })
			v.compareOnAllRows(", slow disk", "0.75")
		})
	}
}

func (v *versus) startInstance(t *testing.T) {
	t.Helper()
	v.world = unbuiltLimitedWorld(t, 0, v.limit>>20)
	n := v.instances[benchPrimary]
	n.setup.Sampling, n.setup.Options = true, append(n.setup.Options, strings.Fields(*versusOptions)...)
	v.build(1)
	v.admin(n.name).exec("CREATE USER " + benchUser + " IDENTIFIED BY '" + benchUser + "'")
	v.admin(n.name).exec("GRANT ALL ON " + database + ".* TO " + benchUser)
	v.ours = &contender{socket: n.setup.Paths.Socket(), port: n.setup.Ports.MySQL, memory: n.setup.Paths.Cgroup, moveToSlowDisk: func() {
		n.restartContainer(func() { v.moveToSlowDisk(n.setup.Paths.Data, v.diskSize(), n.end) })
	}}
}

func (v *versus) diskSize() int64 { return 4<<30 + 2*v.limit }

// startPlain gives the server the largest pool that fits beside its other memory, and the instance's certificate.
func (v *versus) startPlain() {
	dir, err := os.MkdirTemp("", "kmy") // the path of a socket may have at most 107 characters
	v.must(err)
	holder := &node{w: v.world, name: "plain"}
	holder.setup.Paths.Data = filepath.Join(dir, "data")
	holder.limit(v.limit, 0)
	v.t.Cleanup(func() {
		for _, group := range holder.setup.Cgroups {
			removeCgroup(v.t, group)
		}
		v.must(os.RemoveAll(dir))
	})
	c := &contender{socket: filepath.Join(dir, "s"), port: mysqld.FreePort(v.t), memory: holder.setup.Paths.Cgroup}
	group := slices.MaxFunc(holder.setup.Cgroups, strings.Compare) // under v1, memory sorts after cpu
	files := strings.Split(v.admin(benchPrimary).query("SELECT @@ssl_cert, @@ssl_key"), "\t")
	args := []string{"--no-defaults", "--datadir=" + holder.setup.Paths.Data}
	mysqld.Initialize(v.t, append(args, "--initialize-insecure")...)
	args = append(args, "--socket="+c.socket, "--port="+strconv.Itoa(c.port), "--bind-address=127.0.0.1", "--mysqlx=OFF", "--skip-name-resolve",
		"--ssl-cert="+files[0], "--ssl-key="+files[1], "--innodb-buffer-pool-chunk-size=32M", "--innodb-buffer-pool-instances=1")

	server := mysqld.StartIn(v.t, group, c.socket, append(args, "--innodb-buffer-pool-size=32M")...)
	server.Query(v.t, fmt.Sprintf("CREATE SCHEMA %s; CREATE USER %s IDENTIFIED BY '%[2]s'; GRANT ALL ON %[1]s.* TO %[2]s", database, benchUser))
	const unit, workload = 32 << 20, 32 << 20
	pool := min(v.limit/100*mostPoolPercent, (v.limit-c.memory.MemoryInUse()-workload)/105*100) / unit * unit
	v.t.Logf("buffer pools: %s MiB on the instance, %d MiB on the plain server", v.admin(benchPrimary).query("SELECT @@innodb_buffer_pool_size >> 20"), pool>>20)
	restart := func(between func()) {
		server.Stop(v.t)
		between()
		server = mysqld.StartIn(v.t, group, c.socket, append(args, fmt.Sprintf("--innodb-buffer-pool-size=%d", pool))...)
	}
	restart(func() {})
	c.moveToSlowDisk = func() {
		restart(func() { v.moveToSlowDisk(holder.setup.Paths.Data, v.diskSize(), func() { server.Stop(v.t) }) })
	}
	v.plain = c
}

func (v *versus) both(do func(*contender)) {
	do(v.ours)
	do(v.plain)
}

func (v *versus) open(c *contender) *sql.DB {
	cfg := mysql.NewConfig()
	cfg.Net, cfg.Addr, cfg.User, cfg.Passwd, cfg.DBName, cfg.TLS = "tcp", local(c.port), benchUser, benchUser, database, v.owner().tls
	connector, err := mysql.NewConnector(cfg)
	v.must(err)
	return sql.OpenDB(connector)
}

// forEachTable runs statements in which %[1]s is the table.
func (v *versus) forEachTable(c *contender, statements ...string) {
	db := v.open(c)
	for i := range benchTables {
		for _, statement := range statements {
			_, err := db.ExecContext(v.t.Context(), fmt.Sprintf(statement, "sbtest"+strconv.Itoa(i+1)))
			v.must(err)
		}
	}
	v.must(db.Close())
}

// load creates the tables of sysbench, faster than sysbench does.
func (v *versus) load(c *contender) {
	const batch = 100_000
	statements := []string{"CREATE TABLE %s (id INT AUTO_INCREMENT PRIMARY KEY, k INT NOT NULL, c CHAR(120) NOT NULL, pad CHAR(60) NOT NULL)"}
	for done := 0; done < v.rows; done += batch {
		statements = append(statements, fmt.Sprintf(`INSERT INTO %%s WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 999)
			SELECT i, CRC32(i) MOD %[1]d, RPAD(CRC32(i), 119, i), RPAD(i, 59, '-') FROM (SELECT %[2]d + a.i * 1000 + b.i + 1 AS i FROM n a, n b
			WHERE a.i < %[3]d) ids WHERE i <= %[1]d ORDER BY i`, v.rows, done, batch/1000))
	}
	v.forEachTable(c, append(statements, "CREATE INDEX k ON %s (k)")...)
}

func (v *versus) compareOnAllRows(disk, target string) {
	v.both(func(c *contender) {
		v.forEachTable(c, "SELECT MAX(k) FROM %s FORCE INDEX (k) WHERE k + id > 0", "SELECT MAX(pad) FROM %s")
	})
	v.compare("Point selects"+disk, target, v.sysbench("oltp_point_select", v.rows))
	v.compare("`oltp_read_write`"+disk, target, v.sysbench("oltp_read_write", v.rows))
}

// compare alternates between the servers, in the order ABBA that cancels a drift of the machine's speed.
func (v *versus) compare(workload, target string, rate func(*contender) float64) {
	v.both(func(c *contender) { rate(c) }) // fills the caches
	var ours, plain, ratios []float64
	for i := range *versusRounds {
		if i%2 == 0 {
			ours, plain = append(ours, rate(v.ours)), append(plain, rate(v.plain))
		} else {
			plain, ours = append(plain, rate(v.plain)), append(ours, rate(v.ours))
		}
		ratios = append(ratios, ours[i]/plain[i])
	}
	if v.ours.memory.MemoryKills()+v.plain.memory.MemoryKills() > 0 {
		v.t.Fatalf("%s: a server was OOM-killed", workload)
	}
	row := fmt.Sprintf("| %dMi | %s | %.0f | %.0f | %.2f (%.2f to %.2f) | %s |", v.limit>>20, workload, middle(ours), middle(plain),
		middle(ratios), slices.Min(ratios), slices.Max(ratios), target)
	v.t.Log(row)
	fmt.Fprintln(v.table, row)
}

func (v *versus) sysbench(workload string, rows int) func(*contender) float64 {
	perSecond := regexp.MustCompile(`transactions:\s+\d+\s+\(([\d.]+) per sec`)
	return func(c *contender) float64 {
		out := v.command("sysbench", slices.Concat([]string{
			workload, "--db-driver=mysql", "--mysql-socket=" + c.socket, "--mysql-user=" + benchUser, "--mysql-password=" + benchUser,
			"--mysql-db=" + database, "--threads=" + strconv.Itoa(versusClients), "--rand-type=uniform",
		}, runOptions(benchTables, rows, *versusSeconds), []string{"run"})...)
		rate, err := strconv.ParseFloat(perSecond.FindStringSubmatch(out)[1], 64)
		v.must(err)
		return rate
	}
}

// connections returns the rate of sessions that run one query.
func (v *versus) connections(c *contender) float64 {
	db := v.open(c)
	db.SetMaxIdleConns(0)
	var count atomic.Int64
	var clients sync.WaitGroup
	for began, i := time.Now(), 0; i < versusClients; i++ {
		clients.Go(func() {
			for ; time.Since(began) < time.Duration(*versusSeconds)*time.Second; count.Add(1) {
				if _, err := db.ExecContext(v.t.Context(), "SELECT c FROM sbtest1 WHERE id = 1"); err != nil {
					v.t.Error(err)
					return
				}
			}
		})
	}
	clients.Wait()
	v.must(db.Close())
	return float64(count.Load()) / float64(*versusSeconds)
}
