// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/supervisor"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// panicsOnce panics in its first run and reports the instance name from the snapshot in its second.
type panicsOnce struct {
	panicked bool
	instance chan string
}

func (p *panicsOnce) Run(ctx context.Context, env component.Env) error {
	if !p.panicked {
		p.panicked = true
		panic("first run")
	}
	snapshot, _ := env.Latest()
	p.instance <- snapshot.GetInstance()
	<-ctx.Done()
	close(p.instance)
	return nil
}

func TestManagerSurvivesComponentPanic(t *testing.T) {
	ca, err := pki.NewCA(time.Now())
	if err != nil {
		t.Fatal(err)
	}
	c := &panicsOnce{instance: make(chan string, 1)}
	cfg := PodConfig("ns", "db", "db-0")
	cfg.Paths, cfg.Components = testPaths(t.TempDir()), component.Set{{Name: "test", Component: c}}
	cfg.ManagerAddress, cfg.ProbesAddress, cfg.MetricsAddress = "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0"
	mountCertificates(t, cfg.Paths, ca, "db-0")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	m, err := New(ctx, cfg, supervisor.New())
	if err != nil {
		t.Fatal(err)
	}
	exited := make(chan error, 1)
	go func() { exited <- m.Run(ctx) }()
	select {
	case err := <-exited:
		t.Fatalf("Run() = %v before it was asked to stop", err)
	case got := <-c.instance:
		if got != "db-0" {
			t.Errorf("the component saw instance %q, want db-0", got)
		}
	}
	cancel()
	if err := <-exited; err != nil {
		t.Errorf("Run() = %v", err)
	}
	select {
	case <-c.instance:
	default:
		t.Error("Run returned before the component stopped")
	}
}
