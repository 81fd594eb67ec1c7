// SPDX-License-Identifier: Apache-2.0

package olm

import (
	"context"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/operator-framework/operator-lib/conditions"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

var resource = schema.GroupResource{Group: "operators.coreos.com", Resource: "operatorconditions"}

// recording records what was set, and fails the first calls.
type recording struct {
	failures []error
	got      *metav1.Condition
}

func (r *recording) Get(context.Context) (*metav1.Condition, error) {
	if r.got == nil {
		return nil, errors.New("conditionType Upgradeable not found")
	}
	return r.got, nil
}

func (r *recording) Set(_ context.Context, status metav1.ConditionStatus, options ...conditions.Option) error {
	if len(r.failures) > 0 {
		err := r.failures[0]
		r.failures = r.failures[1:]
		return err
	}
	r.got = &metav1.Condition{Status: status}
	for _, o := range options {
		o(r.got)
	}
	return nil
}

func TestInsideOLMWithoutANamespaceIsAnError(t *testing.T) {
	t.Setenv(EnvName, "x")
	if _, err := New(nil); err == nil {
		t.Error("no error although the OperatorCondition cannot be found")
	}
}

func TestConflictIsTriedAgain(t *testing.T) {
	conflict := apierrors.NewConflict(resource, "x", errors.New("changed"))
	u := &Upgradeable{condition: &recording{failures: []error{conflict, conflict}}}
	if got := u.Get(t.Context()); got != (metav1.Condition{}) {
		t.Errorf("a condition that was never set is %v, want the zero value", got)
	}
	want := metav1.Condition{Status: metav1.ConditionFalse, Reason: "Cloning", Message: "a clone is under way"}
	if err := u.Set(t.Context(), want); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, u.Get(t.Context())); diff != "" {
		t.Errorf("condition mismatch (-want +got):\n%s", diff)
	}
}

func TestSetIgnoresMissingOperatorCondition(t *testing.T) {
	tests := map[string]struct {
		err  error
		want bool
	}{
		"the release was removed":  {apierrors.NewNotFound(resource, "x"), false},
		"there is no such API":     {&meta.NoResourceMatchError{PartialResource: resource.WithVersion("v2")}, false},
		"the rights are not there": {apierrors.NewForbidden(resource, "x", errors.New("no")), true},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			u := &Upgradeable{condition: &recording{failures: []error{test.err}}}
			if err := u.Set(t.Context(), metav1.Condition{}); (err != nil) != test.want {
				t.Errorf("Set() = %v, want an error: %t", err, test.want)
			}
		})
	}
}
