// SPDX-License-Identifier: Apache-2.0

package shell

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"

	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// sessionLock is the name of a user-level lock that a session holds so that it can be found. Kubernetes does not stop
// the client when its connection closes, and megabytes of statements may be waiting for it in the pod.
type sessionLock string

func newSessionLock() sessionLock { return sessionLock("kubectl mysql shell " + rand.Text()) }

// option makes the client take the lock.
func (l sessionLock) option() string { return fmt.Sprintf("--init-command=DO GET_LOCK('%s', 0)", l) }

// kill ends the session after an interruption, and returns the error that reports the outcome.
func (l sessionLock) kill(ctx context.Context, s cli.Session, t shellTarget) error {
	if _, err := queryRows(ctx, s, t, fmt.Sprintf("KILL IS_USED_LOCK('%s')", l), io.Discard); err != nil {
		return fmt.Errorf("interrupted; %s may still run the complete statements that it has received. If `kubectl mysql sessions` "+
			"shows the session, end it with `kubectl mysql kill`", t.pod)
	}
	return fmt.Errorf("interrupted; the session on %s was killed. Its committed statements remain, and an open transaction is rolled back", t.pod)
}
