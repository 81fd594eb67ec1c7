// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
)

func TestReleaseCheckRepeatsOnlyWhatHasNotPassed(t *testing.T) {
	const makefile = "cluster-down:\na b:\n\t@printf $@ >> $(RAN); $(ALSO) test $@ != '$(BROKEN)'\n"
	checkout, results := t.TempDir(), t.TempDir()
	for name, content := range map[string][]byte{"Makefile": []byte(makefile), "release-check": read(t, "hack/release-check")} {
		if err := os.WriteFile(filepath.Join(checkout, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, step := range []struct {
		prefix, ran, output string
		passes              bool
	}{
		{"git init -q;", "", "commit them", false},
		{"git add .; git -c user.name=test -c user.email=test@example.com commit -qm test; BROKEN=a", "ab", `a \| failed`, false},
		{"", "a", `a \| passed \| [0-9a-f]{7,} \| \d \| 1 `, true},
		{"", "", `b \| passed`, true},
		{"AGAIN=c", "", "choose among: a b", false},
		{"AGAIN='a b' SHARE=2/2", "b", `b \| passed`, true},
		{"", "a", `a \| passed`, true},
		{"E2E_KUBECONFIG=other", "", "unset it", false},
		{"AGAIN=a ALSO='echo === SKIP: TestA;'", "a", `a \| failed`, false},
		{"export SCRIPT=$$; ALSO='kill $(SCRIPT);' exec env", "a", `a \| interrupted`, false},
		{"", "a", `a \| passed`, true},
	} {
		record := filepath.Join(t.TempDir(), "ran")
		cmd := exec.CommandContext(t.Context(), "bash", "-c", step.prefix+` RAN="$1" bash release-check "$0" a b`, results, record)
		cmd.Dir, cmd.Env = checkout, append(os.Environ(), "E2E_KUBECONFIG=")
		out, err := cmd.CombinedOutput()
		ran, _ := os.ReadFile(record) // it does not exist if nothing has run
		if (err == nil) != step.passes || string(ran) != step.ran || !regexp.MustCompile(step.output).Match(out) {
			t.Fatalf("%+v: ran %q, with the result %v:\n%s", step, ran, err, out)
		}
	}
}
