// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance"
	"github.com/keelson-dev/mysql-operator/internal/instance/accounts"
	"github.com/keelson-dev/mysql-operator/internal/instance/binloghold"
	"github.com/keelson-dev/mysql-operator/internal/instance/catchup"
	"github.com/keelson-dev/mysql-operator/internal/instance/collector"
	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/consumers"
	"github.com/keelson-dev/mysql-operator/internal/instance/flowcontrol"
	"github.com/keelson-dev/mysql-operator/internal/instance/initialsql"
	"github.com/keelson-dev/mysql-operator/internal/instance/longwrite"
	"github.com/keelson-dev/mysql-operator/internal/instance/numbering"
	"github.com/keelson-dev/mysql-operator/internal/instance/online"
	"github.com/keelson-dev/mysql-operator/internal/instance/oversize"
	"github.com/keelson-dev/mysql-operator/internal/instance/pressure"
	"github.com/keelson-dev/mysql-operator/internal/instance/progress"
	"github.com/keelson-dev/mysql-operator/internal/instance/querylog"
	"github.com/keelson-dev/mysql-operator/internal/instance/restore"
	"github.com/keelson-dev/mysql-operator/internal/instance/room"
	"github.com/keelson-dev/mysql-operator/internal/instance/routing"
	"github.com/keelson-dev/mysql-operator/internal/instance/sampler"
	"github.com/keelson-dev/mysql-operator/internal/instance/scheduler"
	"github.com/keelson-dev/mysql-operator/internal/instance/spill"
	"github.com/keelson-dev/mysql-operator/internal/instance/supervisor"
	"github.com/keelson-dev/mysql-operator/internal/instance/verification"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// runInstance runs one MySQL instance as PID 1 of its container. It is configured by the environment variables of the
// pod template.
func runInstance(args []string) error {
	flags := flag.NewFlagSet("instance", flag.ContinueOnError)
	verbosity := flags.Int("v", 0, "log verbosity: 1 adds decisions and their reasons, 2 adds debugging details")
	if err := flags.Parse(args); err != nil {
		return err
	}
	cfg, err := instanceConfig()
	if err != nil {
		return err
	}
	cfg.Log = logr.FromSlogHandler(slog.NewJSONHandler(os.Stdout, &slog.HandlerOptions{Level: slog.Level(-*verbosity)}))
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer cancel()
	sup := supervisor.New()
	if os.Getpid() == 1 {
		go sup.ReapOrphans(context.WithoutCancel(ctx))
	}
	if err := restore.SetAside(ctx, cfg.Paths, os.Getenv(naming.EnvRestoreReplaces), cfg.Log); err != nil {
		return err
	}
	if err := online.Restore(cfg.Paths, os.Getenv(naming.EnvPodUID)); err != nil {
		cfg.Log.Error(err, "Starting with the settings that the pod was created with")
	}
	m, err := instance.New(ctx, cfg, sup)
	if err != nil {
		return err
	}
	return m.Run(ctx)
}

// instanceComponents constructs the components that run beside the manager's loop. Register new ones here.
func instanceComponents(cfg instance.Config) (component.Set, *room.Keeper) {
	paths := cfg.Paths
	sampling, inspecting := sampler.New(paths)
	shared := &component.SharedPool{}                                    // a settings change can wait for a slow account statement (ADR 0055)
	guarding := &component.SharedPool{}                                  // the guards run only short statements
	throttling := &component.SharedPool{}                                // a primary runs only short statements here, and only a replica lags
	reading, locking := &component.SharedPool{}, &component.SharedPool{} // advice can wait, and locks are brief
	banning, suspect := oversize.New(paths, guarding.DB)
	keeper := room.New(paths.Cgroup, guarding.DB)
	settings := online.Config{Paths: paths, PodUID: os.Getenv(naming.EnvPodUID), MemoryLimit: cfg.MemoryLimit, Room: keeper}
	return component.Set{
		accounts.NewService(paths, shared.DB),
		binloghold.New(paths),
		catchup.New(throttling.DB),
		collector.New(paths),
		consumers.New(consumers.Config{Address: ":" + strconv.Itoa(naming.PortBinlog), MySQLPort: naming.PortMySQL, Paths: paths, DB: throttling.DB}),
		throttling.From(flowcontrol.New(paths)),
		initialsql.New(paths.Socket(), shared.DB),
		longwrite.New(throttling.DB),
		locking.From(numbering.New(paths)),
		shared.From(online.New(settings)),
		banning,
		guarding.From(pressure.New(paths, suspect)),
		progress.New(cfg.Cluster),
		spill.New(paths, guarding.DB),
		querylog.New(paths),
		restore.NewService(),
		instance.RoomComponent(keeper),
		sampling, reading.From(inspecting),
		routing.New(paths, cfg.Namespace, cfg.Cluster, cfg.Routers, guarding.DB),
		scheduler.New(paths, cfg.Namespace+"/"+cfg.Cluster),
		verification.New(paths, verification.Pools{Reading: reading.DB, Locking: locking.DB, Guarding: guarding.DB}),
	}, keeper
}

func instanceConfig() (instance.Config, error) {
	for _, needed := range []string{naming.EnvNamespace, naming.EnvCluster, naming.EnvInstance, naming.EnvPodUID} {
		if os.Getenv(needed) == "" {
			return instance.Config{}, fmt.Errorf("%s must be set", needed)
		}
	}
	namespace, cluster, name := os.Getenv(naming.EnvNamespace), os.Getenv(naming.EnvCluster), os.Getenv(naming.EnvInstance)
	if !naming.IsInstance(cluster, name) {
		return instance.Config{}, fmt.Errorf("%s is not an instance of cluster %s", name, cluster)
	}
	cfg := instance.PodConfig(namespace, cluster, name)
	limit := os.Getenv(naming.EnvMemoryLimit)
	var errs [2]error
	if limit != "" {
		cfg.MemoryLimit, errs[0] = strconv.ParseInt(limit, 10, 64)
	}
	extra, _ := strconv.ParseUint(os.Getenv(naming.EnvExtraGrace), 10, 31) // 0 if unset, and the maximum if too large
	cfg.Timeouts.ExtraGrace = time.Duration(extra) * time.Second
	cfg.Version, cfg.OwnerUID = version, os.Getenv(naming.EnvOwnerUID)
	cfg.Components, cfg.Room = instanceComponents(cfg)
	cfg.BootID, errs[1] = instance.ReadBootID(os.Getenv(naming.EnvPodUID))
	return cfg, errors.Join(errs[:]...)
}
