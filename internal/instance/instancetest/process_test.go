// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance"
	"github.com/keelson-dev/mysql-operator/internal/instance/binloghold"
	"github.com/keelson-dev/mysql-operator/internal/instance/catchup"
	"github.com/keelson-dev/mysql-operator/internal/instance/collector"
	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/consumers"
	"github.com/keelson-dev/mysql-operator/internal/instance/flowcontrol"
	"github.com/keelson-dev/mysql-operator/internal/instance/initialsql"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/longwrite"
	"github.com/keelson-dev/mysql-operator/internal/instance/numbering"
	"github.com/keelson-dev/mysql-operator/internal/instance/online"
	"github.com/keelson-dev/mysql-operator/internal/instance/oversize"
	"github.com/keelson-dev/mysql-operator/internal/instance/pressure"
	"github.com/keelson-dev/mysql-operator/internal/instance/progress"
	"github.com/keelson-dev/mysql-operator/internal/instance/querylog"
	"github.com/keelson-dev/mysql-operator/internal/instance/room"
	"github.com/keelson-dev/mysql-operator/internal/instance/routing"
	"github.com/keelson-dev/mysql-operator/internal/instance/sampler"
	"github.com/keelson-dev/mysql-operator/internal/instance/scheduler"
	"github.com/keelson-dev/mysql-operator/internal/instance/spill"
	"github.com/keelson-dev/mysql-operator/internal/instance/supervisor"
	"github.com/keelson-dev/mysql-operator/internal/instance/verification"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// envSetup makes this test binary run one manager instead of tests.
const envSetup = "KEELSON_TEST_INSTANCE"

// setup is the configuration of one manager process.
type setup struct {
	// Sampling runs the autopilot's components, and the comparison of rows.
	Sampling bool

	Namespace, Cluster, Instance string
	Paths                        layout.Paths
	Ports                        ports
	// Managers are the manager ports of all instances.
	Managers map[string]int
	BootID   string
	OwnerUID string
	Options  []string
	Timeouts instance.Timeouts
	// Sealed makes everything but the three volumes read-only for the process, as in the pod.
	Sealed bool
	// PodUID enables online settings. Without it, a test can keep what it changes with SET GLOBAL.
	PodUID string
	// Cgroups are the directories of the cgroups that the process joins.
	Cgroups []string
	// EventsOwner replaces the cluster's name in the record of scheduled events.
	EventsOwner string
}

type ports struct{ Manager, Probes, Metrics, MySQL, Admin, Binlog int }

func TestMain(m *testing.M) {
	if file := os.Getenv(envSetup); file != "" { //nolint:forbidigo // the harness configures its child this way
		if err := runManager(file); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1) //nolint:forbidigo // child process
		}
		return
	}
	if encoded := os.Getenv(task.Env); encoded != "" { //nolint:forbidigo // as in a pod
		runJob(encoded, os.Args[1])
		return
	}
	flag.DurationVar(&waitTimeout, "wait", 90*time.Second, "how long a test waits for a state")
	m.Run()
}

func runManager(file string) error {
	raw, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	var s setup
	if err := json.Unmarshal(raw, &s); err != nil {
		return err
	}
	for _, dir := range s.Cgroups {
		if err := os.WriteFile(dir+"/cgroup.procs", []byte("0"), 0o600); err != nil {
			return err
		}
	}
	if s.Sealed {
		if err := seal(s.Paths); err != nil {
			return err
		}
	}
	cfg := instance.PodConfig(s.Namespace, s.Cluster, s.Instance)
	cfg.OwnerUID = s.OwnerUID
	cfg.Paths, cfg.BootID, cfg.Version, cfg.MysqldOptions = s.Paths, s.BootID, "test", s.Options
	cfg.ManagerAddress, cfg.ProbesAddress, cfg.MetricsAddress = local(s.Ports.Manager), local(s.Ports.Probes), local(s.Ports.Metrics)
	cfg.BindAddress, cfg.Port, cfg.AdminPort = "127.0.0.1", s.Ports.MySQL, s.Ports.Admin
	cfg.PeerAddress = func(peer string) string { return local(s.Managers[peer]) }
	cfg.MemoryLimit, cfg.Timeouts = 512<<20, s.Timeouts
	guarding := &component.SharedPool{} // the guards run only short statements
	throttling, reading, locking := &component.SharedPool{}, &component.SharedPool{}, &component.SharedPool{}
	banning, suspect := oversize.New(cfg.Paths, guarding.DB)
	cfg.Components = component.Set{
		binloghold.New(cfg.Paths),
		catchup.New(throttling.DB),
		collector.New(cfg.Paths),
		consumers.New(consumers.Config{Address: local(s.Ports.Binlog), MySQLPort: uint16(s.Ports.MySQL), Paths: cfg.Paths, DB: throttling.DB}),
		throttling.From(flowcontrol.New(cfg.Paths)),
		longwrite.New(throttling.DB),
		locking.From(numbering.New(cfg.Paths)),
		banning,
		guarding.From(pressure.New(cfg.Paths, suspect)),
		progress.New(s.Cluster),
		spill.New(cfg.Paths, guarding.DB),
		querylog.New(cfg.Paths),
		routing.New(cfg.Paths, s.Namespace, s.Cluster, cfg.Routers, guarding.DB),
		scheduler.New(cfg.Paths, cmp.Or(s.EventsOwner, s.Namespace+"/"+s.Cluster)),
	}
	if s.Sampling {
		sampling, inspecting := sampler.New(cfg.Paths)
		cfg.Components = append(cfg.Components, sampling, reading.From(inspecting),
			verification.New(cfg.Paths, verification.Pools{Reading: reading.DB, Locking: locking.DB, Guarding: guarding.DB}))
	}
	if s.PodUID != "" {
		shared := &component.SharedPool{}
		cfg.Room = room.New(s.Paths.Cgroup, guarding.DB)
		cfg.Components = append(cfg.Components, initialsql.New(s.Paths.Socket(), shared.DB), instance.RoomComponent(cfg.Room),
			shared.From(online.New(online.Config{Paths: s.Paths, PodUID: s.PodUID, MemoryLimit: cfg.MemoryLimit, FlushTo: 1 << 20, Room: cfg.Room})))
		if err := online.Restore(s.Paths, s.PodUID); err != nil {
			return err
		}
	}
	cfg.Log = logr.FromSlogHandler(slog.NewJSONHandler(os.Stdout, &slog.HandlerOptions{Level: slog.Level(-2)}))
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM) //nolint:forbidigo // child process
	defer cancel()
	m, err := instance.New(ctx, cfg, supervisor.New())
	if err != nil {
		return err
	}
	return m.Run(ctx)
}

func local(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }
