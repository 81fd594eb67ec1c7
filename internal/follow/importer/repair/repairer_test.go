// SPDX-License-Identifier: Apache-2.0

package repair

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

func TestReachWaitsWhileThePrimaryApplies(t *testing.T) {
	upTo := func(n int) gtid.Set { return gtid.MustParse(fmt.Sprint("aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa:1-", n)) }
	for stopsAt, reached := range map[int]bool{100: true, 50: false} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			r := &Repairer{Applied: func() gtid.Set { return upTo(min(stopsAt, 1+int(time.Since(began).Minutes()))) }}
			r.Await = func(ctx context.Context, set gtid.Set) error {
				for !r.Applied().Contains(set) && backoff.Sleep(ctx, time.Second) {
					continue
				}
				return ctx.Err()
			}
			if err := r.awaitWhileApplying(t.Context(), upTo(100)); (err == nil) != reached {
				t.Errorf("an applier that stops at %d gives %v after %s", stopsAt, err, time.Since(began))
			}
		})
	}
}
