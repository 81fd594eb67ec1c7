// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// workflow is what these tests read of a workflow of GitHub.
type workflow struct {
	Permissions *map[string]string `json:"permissions"`
	Jobs        map[string]struct {
		Steps []struct {
			Uses string `json:"uses"`
			Run  string `json:"run"`
		} `json:"steps"`
	} `json:"jobs"`
}

var (
	// call matches a command that also works locally: one make target, with variables.
	call = regexp.MustCompile(`^make ([a-z0-9-]+)( [A-Z_]+=("\$[A-Z_]+"|[a-z0-9-]+))*$`)
	// pinned matches an action named by commit. A tag could be moved to code that abuses the workflow's permissions.
	pinned = regexp.MustCompile(`^[a-z-]+/[a-z-]+@[0-9a-f]{40}$`)
)

// TestWorkflowsOnlyCallMake checks that every workflow step can also be run and tested locally.
func TestWorkflowsOnlyCallMake(t *testing.T) {
	var makefiles strings.Builder
	for _, name := range files(t, "Makefile", "make/*.mk") {
		makefiles.Write(read(t, name))
	}
	for _, name := range files(t, ".github/workflows/*") {
		var w workflow
		if err := yaml.Unmarshal(read(t, name), &w); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if w.Permissions == nil || len(*w.Permissions) > 0 {
			t.Errorf("%s: write `permissions: {}` at its top, and what a job needs at the job", name)
		}
		for job, content := range w.Jobs {
			for _, step := range content.Steps {
				if step.Uses != "" && !pinned.MatchString(step.Uses) {
					t.Errorf("%s: job %s uses %s: name the action by its commit", name, job, step.Uses)
				}
				if step.Run != "" && step.Run != ".ci/run" && !isTarget(step.Run, makefiles.String()) {
					t.Errorf("%s: job %s runs %q, which is no call of a target of make", name, job, step.Run)
				}
			}
		}
	}
}

func isTarget(line, makefiles string) bool {
	parts := call.FindStringSubmatch(line)
	return parts != nil && strings.Contains(makefiles, "\n"+parts[1]+":")
}

func TestIsTarget(t *testing.T) {
	const makefiles = "\ncheck: lint\n\nfuzz: ## Fuzz.\n"
	for name, c := range map[string]struct {
		line string
		want bool
	}{
		"a target":                     {"make check", true},
		"a target with variables":      {`make fuzz FUZZTIME=5m TAG="$GITHUB_REF_NAME"`, true},
		"a target that does not exist": {"make all", false},
		"the beginning of a target":    {"make che", false},
		"two commands":                 {"make check && curl example.com", false},
		"an expression of GitHub, which a title of a pull request could fill with commands": {"make fuzz TIME=${{ inputs.time }}", false},
	} {
		t.Run(name, func(t *testing.T) {
			if got := isTarget(c.line, makefiles); got != c.want {
				t.Errorf("isTarget(%q) = %v, want %v", c.line, got, c.want)
			}
		})
	}
}
