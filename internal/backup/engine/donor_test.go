// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestBackupWaitsForADonorWhileItsBacklogShrinks(t *testing.T) {
	for donors, want := range map[string]string{
		"slow":         "slow <nil>",
		"stuck slow":   "slow <nil>",
		"slow current": "current <nil>",
		"stuck":        "stuck: it lacks 7000 transactions and has applied none for 2m0s",
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			d, err := firstDonor(strings.Fields(donors), "primary", func(name string, lastResort bool) (donor, error) {
				return donor{Name: name}, awaitCatchUp(func() (int64, error) {
					<-time.After(time.Second)
					left := 7200 - int64(time.Since(began).Seconds())
					return map[string]int64{"slow": max(0, left), "stuck": max(7000, left)}[name], nil
				}, lastResort, &task.Reporter{})
			})
			if got := fmt.Sprintf("%s %v", d.Name, err); !strings.Contains(got, want) {
				t.Errorf("donors %s: got %q, want %q", donors, got, want)
			}
		})
	}
}

func TestBackupUsesThePrimaryOnlyIfAReplicaLacksSpace(t *testing.T) {
	refusals := map[string]codes.Code{"full": codes.ResourceExhausted, "busy": codes.Unavailable}
	for donors, want := range map[string]string{"full": "primary", "full ready": "ready", "busy": ""} {
		d, err := firstDonor(strings.Fields(donors), "primary", func(name string, _ bool) (donor, error) {
			if code, refuses := refusals[name]; refuses {
				return donor{}, fmt.Errorf("request a lease: %w", status.Error(code, name))
			}
			return donor{Name: name}, nil
		})
		if d.Name != want {
			t.Errorf("firstDonor(%s) = %q, %v, want %q", donors, d.Name, err, want)
		}
	}
}

func TestBackupIsNotRetriedIfEveryDonorLacksMemory(t *testing.T) {
	refusals := map[string]error{"small": wire.MemoryError("raise the limit"), "busy": status.Error(codes.Unavailable, "busy")}
	for donors, want := range map[string]bool{"small": true, "small busy": false, "busy small": false} {
		_, err := firstDonor(strings.Fields(donors), "primary", func(name string, _ bool) (donor, error) { return donor{}, refusals[name] })
		if task.IsPermanent(err) != want || !strings.Contains(fmt.Sprint(err), "small: raise the limit") {
			t.Errorf("firstDonor(%s) = %v, want permanent = %t", donors, err, want)
		}
	}
}
