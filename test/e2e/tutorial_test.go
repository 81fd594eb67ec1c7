// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/rand"
)

var (
	// tutorialStep matches a command, with its here-document or continuation lines, and the output below it.
	tutorialStep    = regexp.MustCompile(`(?m)^\$ (.*<<YAML\n(?:.*\n)*?YAML|(?:.*\\\n)*.*)\n((?:[^$\x60\n].*\n|\n)*)`)
	tutorialGTID    = regexp.MustCompile(`[0-9a-f-]{36}:\d+`)
	tutorialVersion = regexp.MustCompile(`(version: |MYSQL_VERSION/)[\d.]+`)
)

// TestTutorial runs every command of docs/tutorial.md, and expects the output that the page shows. It replaces the
// namespace, the MySQL version and the GTID, and repeats only the commands that the reader is told to repeat.
func TestTutorial(t *testing.T) {
	text, err := os.ReadFile("../../docs/tutorial.md")
	must(t, err)
	page := strings.ReplaceAll(string(text), "namespace tutorial", "namespace "+tutorialNamespace(t))
	page = tutorialVersion.ReplaceAllString(page, "${1}"+env.Version)
	steps := tutorialStep.FindAllStringSubmatch(page, -1)
	if prompts := strings.Count(page, "$ "); prompts == 0 || len(steps) != prompts {
		t.Fatalf("found %d commands for the page's %d prompts", len(steps), prompts)
	}
	shell := newTutorialShell(t)
	for _, step := range steps {
		switch command, shown := step[1], step[2]; {
		case strings.Contains(command, "() {"):
			shell.functions += command + "\n"
		case strings.Contains(command, "# repeat until"):
			eventually(t, 3*time.Minute, func() error { return shell.run(t, command, shown) })
		default:
			must(t, shell.run(t, command, shown))
		}
	}
}

// tutorialNamespace returns a name for the namespace that the page creates and deletes, and cleans up after a failure.
func tutorialNamespace(t *testing.T) string {
	ns := &corev1.Namespace{Name: "e2e-" + rand.String(5)}
	t.Cleanup(func() {
		if t.Failed() {
			ctx := context.WithoutCancel(t.Context())
			dump(ctx, t, ns.Name)
			must(t, env.DeleteNamespace(ctx, ns))
		}
	})
	return ns.Name
}

// tutorialShell holds what a reader carries from one command to the next.
type tutorialShell struct {
	environment     []string
	functions, gtid string
}

// newTutorialShell copies the kubeconfig, because the page changes its current namespace.
func newTutorialShell(t *testing.T) *tutorialShell {
	config, err := exec.CommandContext(t.Context(), "kubectl", "--kubeconfig", os.Getenv("E2E_KUBECONFIG"),
		"config", "view", "--raw", "--flatten", "--minify").Output()
	must(t, err)
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	must(t, os.WriteFile(kubeconfig, config, 0o600))
	path := filepath.Dir(install(t, nil).path) + string(os.PathListSeparator) + os.Getenv("PATH")
	return &tutorialShell{environment: append(os.Environ(), "KUBECONFIG="+kubeconfig, "PATH="+path)}
}

func (s *tutorialShell) run(t *testing.T, command, shown string) error {
	ctx, cancel := context.WithTimeout(t.Context(), 11*time.Minute) // longer than any --timeout on the page
	defer cancel()
	command = tutorialGTID.ReplaceAllString(command, s.gtid)
	bash := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", s.functions+command)
	bash.Dir, bash.Env, bash.WaitDelay = "../..", s.environment, time.Second
	out, err := bash.CombinedOutput()
	t.Logf("$ %s\n%s", command, out)
	if err != nil {
		return fmt.Errorf("run %s: %w", command, err)
	}
	match := shownOutput(shown).FindStringSubmatch(string(out))
	if match == nil {
		return fmt.Errorf("the output of %s lacks:\n%s", command, shown)
	}
	if len(match) > 1 {
		s.gtid = match[1]
	}
	return nil
}

// shownOutput returns a pattern that ignores the width of columns, takes any text for an ellipsis, and captures a GTID.
func shownOutput(shown string) *regexp.Regexp {
	pattern := strings.Join(strings.Fields(regexp.QuoteMeta(shown)), `\s*`)
	pattern = tutorialGTID.ReplaceAllLiteralString(pattern, "("+tutorialGTID.String()+")")
	return regexp.MustCompile("(?s)" + strings.ReplaceAll(pattern, "…", ".*"))
}
