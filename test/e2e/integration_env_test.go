// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// integration is the program of another project. It runs on this machine, against the cluster under test.
type integration string

// needsIntegration returns the program that a variable names.
func needsIntegration(t *testing.T, variable string) integration {
	t.Helper()
	sourceHost(t) // other clusters may have their own installation
	if os.Getenv(variable) == "" {
		t.Skipf("not run: %s is not set; run make e2e-integrations", variable)
	}
	return integration(os.Getenv(variable))
}

func (i integration) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, string(i), args...)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+os.Getenv("E2E_KUBECONFIG"), "AWS_EC2_METADATA_DISABLED=true")
	return cmd
}

func (i integration) run(t *testing.T, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), backupTimeout)
	defer cancel()
	out, err := i.command(ctx, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", filepath.Base(string(i)), strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out))
}

// serve runs the program until the test ends.
func (i integration) serve(t *testing.T, args ...string) {
	t.Helper()
	cmd := i.command(t.Context(), args...)
	cmd.Stdout, cmd.Stderr = t.Output(), t.Output()
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // it was killed
}
