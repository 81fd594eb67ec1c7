// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/repair"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

// errorUnknownXID is XAER_NOTA.
const errorUnknownXID = 1397

// isCertain reports whether the applier is going to fail again. An error about a row, an object or a statement says so
// at once.
func isCertain(f feed.ApplierFailure) bool {
	_, lasting := f.Cause()
	return lasting || slices.Contains([]int{
		1007, 1008, 1032, 1048, 1049, 1050, 1051, 1054, 1060, 1061, 1062, 1064, 1075, 1091, 1146, 1304, 1305, 1356, 1359, 1360,
		errorUnknownXID, 1449, 1451, 1452, 1537, 1539, 1677, 3161, 3819, 13146,
	}, f.Number)
}

// isAboutResources reports whether an error says nothing about the data: a full volume, a lock or a lack of memory.
func isAboutResources(f feed.ApplierFailure) bool {
	return slices.Contains([]int{3, 5, 1021, 1030, 1037, 1038, 1041, 1114, 1197, 1205, 1213, 1317, 3030}, f.Number)
}

// stall learns which objects a failed transaction changes, when the instance asks for it again.
type stall struct {
	failed atomic.Pointer[binlog.GTIDs]

	mu      sync.Mutex
	sent    binlog.GTID
	objects []tables.Name
}

func (s *stall) isAt(id binlog.GTID) bool {
	failed := s.failed.Load()
	return failed != nil && failed.Contains(id)
}

func (s *stall) add(id binlog.GTID, objects ...tables.Name) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sent != id {
		s.sent, s.objects = id, nil
	}
	for _, name := range objects {
		if !slices.Contains(s.objects, name) {
			s.objects = append(s.objects, name)
		}
	}
}

// culprits returns the objects that the applier's message names, or else all of the transaction.
func (s *stall) culprits(f feed.ApplierFailure) (binlog.GTID, []tables.Name) {
	s.mu.Lock()
	defer s.mu.Unlock()
	named := slices.DeleteFunc(slices.Clone(s.objects), func(name tables.Name) bool { return !f.Names(name) })
	if len(named) > 0 {
		return s.sent, named
	}
	return s.sent, slices.Clone(s.objects)
}

// watchApplier has the objects copied again on which the applier fails.
func (v *verifier) watchApplier(ctx context.Context) {
	var handled string
	for backoff.Sleep(ctx, observeInterval) {
		f := v.stream.applierFailure()
		id, objects := v.stream.stall.culprits(f)
		if !isCertain(f) || isAboutResources(f) || !binlog.NewGTIDs(f.Transaction).Contains(id) || v.isPaused() {
			continue
		}
		if key := fmt.Sprint(id, objects); key != handled && v.getPast(ctx, id, objects, f.Number) {
			handled = key
			v.urgent.Store(true)
		}
	}
}

func (v *verifier) getPast(ctx context.Context, id binlog.GTID, objects []tables.Name, number int) (done bool) {
	if number == errorUnknownXID && len(objects) == 0 {
		v.results.StalledAtDecision(id)
		v.results.Repaired("transaction "+id.String(), "it ends an XA transaction that had already ended in the cluster, so all tables were compared again")
		return true
	}
	if len(objects) == 0 {
		return true // the user must act
	}
	joined, err := v.repairer.Joined(ctx, objects)
	if err != nil {
		return false // the stream reports an unreachable server
	}
	v.results.Stalled(objects, joined, fmt.Sprintf("the cluster could not apply transaction %s (error %d)", id, number))
	return true
}

func (s *stream) applierFailure() feed.ApplierFailure {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failure
}

// await returns when the primary has committed a set. It outlasts a failover.
func (s *stream) await(ctx context.Context, want gtid.Set) error {
	for {
		has, err := executed(ctx, s.primary.Pool())
		if err == nil && has.Contains(want) {
			return nil
		}
		if f := s.applierFailure(); isCertain(f) && !want.Subtract(has).Intersect(f.Transaction).IsEmpty() {
			message, _ := f.Cause()
			return repair.RefusedError{Cause: fmt.Sprintf("the cluster refuses it (%s); change the definition or spec.mysql.config, and %s", message, remedyVerify)}
		}
		if !backoff.Sleep(ctx, applyInterval) {
			return cmp.Or(err, errors.New("the primary has not applied the latest transactions"))
		}
	}
}
