// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/layout"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/registry"
)

const (
	// settleLimit is how long a cluster may take to become ready. It normally takes seconds.
	settleLimit = 3 * time.Minute
	// pollInterval is the interval between checks of a starting cluster.
	pollInterval = 200 * time.Millisecond
)

// settle loads the images, applies the add-ons, and waits until the API server and every node are ready.
func (m *Manager) settle(ctx context.Context, c layout.Cluster, o Options) error {
	ctx, cancel := context.WithTimeout(ctx, settleLimit)
	defer cancel()
	api, err := newAPI(c)
	if err != nil {
		return err
	}
	if err := m.load(ctx, c, o.Images); err != nil {
		return err
	}
	m.logf("waiting for the API server")
	if err := wait(ctx, "the API server", func() error { _, err := api.get(ctx, "/readyz"); return err }); err != nil {
		return m.explain(c, err)
	}
	m.logf("API server is ready: %s", c.APIServer())
	// Namespaces appear a moment after the API server is ready, and the add-ons go into one.
	if err := wait(ctx, "the add-ons", func() error { return m.applyAddons(ctx, c, o.CRDs) }); err != nil {
		return m.explain(c, err)
	}
	if err := m.forgetNodes(ctx, c, api, o.Nodes); err != nil {
		return err
	}
	m.logf("waiting for the nodes")
	if err := wait(ctx, "the nodes", func() error { return nodesReady(ctx, api, o.Nodes) }); err != nil {
		return m.explain(c, err)
	}
	m.logf("%d nodes are ready", o.Nodes)
	return nil
}

// forgetNodes deletes the Node objects that are left from an earlier start with more nodes. Their pods would otherwise
// wait for them indefinitely.
func (m *Manager) forgetNodes(ctx context.Context, c layout.Cluster, a *api, keep int) error {
	nodes, err := listNodes(ctx, a)
	if err != nil {
		return err
	}
	for _, n := range nodes {
		if _, err := layout.ParseNode(n.Metadata.Name, keep); err == nil {
			continue
		}
		if _, err := m.kubectl(ctx, c, "", "delete", "node", n.Metadata.Name, "--wait=false"); err != nil {
			return err
		}
		m.logf("%s is not part of the cluster any more", n.Metadata.Name)
	}
	return nil
}

func (m *Manager) explain(c layout.Cluster, err error) error {
	return fmt.Errorf("%w\nlogs: %s", err, c.Path("log"))
}

// wait repeats a check until it passes or ctx is done. The error includes the last failure.
func wait(ctx context.Context, what string, check func() error) error {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for {
		err := check()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for %s: %w", what, errors.Join(ctx.Err(), err))
		case <-tick.C:
		}
	}
}

func (m *Manager) applyAddons(ctx context.Context, c layout.Cluster, crds []string) error {
	for _, file := range crds {
		if _, err := m.kubectl(ctx, c, "", "apply", "--server-side", "--force-conflicts", "-f", file); err != nil {
			return err
		}
	}
	text, err := renderAddons(c, m.Programs.Pause)
	if err != nil {
		return err
	}
	_, err = m.kubectl(ctx, c, text, "apply", "--server-side", "--force-conflicts", "-f", "-")
	return err
}

// kubectl runs the cluster's own kubectl with its own kubeconfig.
func (m *Manager) kubectl(ctx context.Context, c layout.Cluster, input string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, filepath.Join(m.Programs.Bin, "kubectl"), append([]string{"--kubeconfig", c.Kubeconfig()}, args...)...)
	cmd.Stdin = strings.NewReader(input)
	var errs strings.Builder
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("run kubectl %s: %w: %s", args[0], err, strings.TrimSpace(errs.String()))
	}
	return string(out), nil
}

// Load puts images into the registry of a running cluster.
func (m *Manager) Load(ctx context.Context, archives []string) error {
	c, err := m.Find()
	if err != nil {
		return err
	}
	if _, ok := running(c, layout.Plane); !ok {
		return ErrNotRunning
	}
	return m.load(ctx, c, archives)
}

func (m *Manager) load(ctx context.Context, c layout.Cluster, archives []string) error {
	up := func() error { return answers(ctx, "http://"+c.Registry()+"/v2/") }
	if err := wait(ctx, "the registry", up); err != nil {
		return m.explain(c, err)
	}
	store := registry.Store{Address: c.Registry(), Dir: c.Path("registry")}
	for _, archive := range archives {
		m.logf("loading %s into the registry", filepath.Base(archive))
		names, err := store.Load(ctx, archive)
		if err != nil {
			return err
		}
		m.logf("loaded %s", strings.Join(names, ", "))
	}
	return nil
}

func answers(ctx context.Context, url string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	client := &http.Client{Timeout: time.Second}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	return response.Body.Close()
}
