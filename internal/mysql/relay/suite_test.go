// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package relay

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/testing/plain"
)

// differing has the files of `make test-plain` whose outputs differ, with the reason.
var differing = map[string]string{
	"t/flush2.test":                    printsPaths,
	"t/relay_log_index_variables.test": printsPaths,
	"t/relay_log_variables.test":       printsPaths,
}

const printsPaths = "it prints paths, which differ between the two servers"

// Each side has a server of its own, so that both run at once.
func TestRelayChangesNoOutputOfTheSuite(t *testing.T) {
	const tries, timeout = 3, 2 * time.Minute
	suite := plain.OpenSuite(t)
	var targets [2]plain.Target
	for i := range targets {
		server := plain.StartReference(t, plain.Intended()...)
		targets[i] = plain.Target{Socket: server.Socket, Admin: server.Admin}
		must(t, targets[i].Exec(t.Context(), plain.Grants()...))
	}
	listener, err := net.Listen("unix", filepath.Join(filepath.Dir(targets[1].Socket), "relay"))
	must(t, err)
	serveOn(t, listener).SetTargets(&instance{address: targets[1].Socket})
	targets[1].Socket = listener.Addr().String()
	list, err := os.ReadFile("../../instance/instancetest/testdata/plain/files.txt")
	must(t, err)
	_, names, _ := strings.Cut(string(list), "\n")
	complete := 0
	for name := range strings.FieldsSeq(names) {
		must(t, suite.Prepare(name))
		var got [2]plain.Outcome
		// A plan from outdated statistics can change the order of unsorted rows.
		for try := 0; try == 0 || try < tries && got[0] != got[1]; try++ {
			var errs [2]error
			var running sync.WaitGroup
			for i, target := range targets {
				running.Go(func() { got[i], errs[i] = suite.Run(t.Context(), target, name, timeout) })
			}
			running.Wait()
			must(t, errors.Join(errs[:]...))
		}
		if isSame := got[0] == got[1]; isSame != (differing[name] == "") {
			t.Errorf("%s is the same: %t; %s", name, isSame, plain.Difference(got[0].Output, got[1].Output))
		} else if isSame && got[0].Complete {
			complete++
		}
	}
	if t.Logf("%d files ran to their end with the same output", complete); complete < 300 {
		t.Error("too few files have run")
	}
}
