// SPDX-License-Identifier: Apache-2.0

package leader

import (
	"context"
	"sync"

	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// Role is whether this replica is the leader. A nil Role always leads.
type Role struct {
	mu sync.Mutex
	// term is closed when the current term ends. It is nil on a standby.
	term chan struct{}
	// next is closed when the next term begins.
	next      chan struct{}
	observers []func()
}

// NewRole returns the role of a standby.
func NewRole() *Role { return &Role{next: make(chan struct{})} }

// elected is a manager whose controllers act only while role leads.
type elected struct {
	manager.Manager
	role *Role
}

// With returns mgr with a role, which Of and Complete find.
func With(mgr manager.Manager, role *Role) manager.Manager { return elected{mgr, role} }

// Of returns the role of a manager. It is nil without leader election.
func Of(mgr manager.Manager) *Role {
	e, _ := mgr.(elected)
	return e.role
}

// Leads reports whether the replica is the leader now.
func (r *Role) Leads() bool {
	if r == nil {
		return true
	}
	term, _ := r.current()
	return term != nil
}

// OnChange calls f whenever a term has begun or ended. f must not block.
func (r *Role) OnChange(f func()) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observers = append(r.observers, f)
}

// Begin starts a term, unless one is in progress.
func (r *Role) Begin() {
	r.change(func() bool {
		if r.term != nil {
			return false
		}
		close(r.next)
		r.term, r.next = make(chan struct{}), make(chan struct{})
		return true
	})
}

// End ends the term, if one is in progress, and cancels its work.
func (r *Role) End() {
	r.change(func() bool {
		if r.term == nil {
			return false
		}
		close(r.term)
		r.term = nil
		return true
	})
}

func (r *Role) change(apply func() (changed bool)) {
	r.mu.Lock()
	changed, observers := apply(), r.observers
	r.mu.Unlock()
	if changed {
		for _, f := range observers {
			f()
		}
	}
}

func (r *Role) current() (term, next <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.term, r.next
}

// await returns true as soon as the replica leads, or false if stop is closed first.
func (r *Role) await(stop <-chan struct{}) bool {
	for {
		term, next := r.current()
		if term != nil {
			return true
		}
		select {
		case <-stop:
			return false
		case <-next:
		}
	}
}

// during calls act with a context that is canceled when the current term ends. It reports whether act was called and
// the term has outlasted it.
func (r *Role) during(ctx context.Context, act func(context.Context)) bool {
	term, _ := r.current()
	if term == nil {
		return false
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-term:
			cancel()
		case <-ctx.Done():
		}
	}()
	act(ctx)
	now, _ := r.current()
	return now == term
}
