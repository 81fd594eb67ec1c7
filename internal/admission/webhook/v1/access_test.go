// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"context"
	"errors"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

type failingWriter struct{ client.Writer }

func (failingWriter) Create(context.Context, client.Object, ...client.CreateOption) error {
	return errors.New("the API server is busy")
}

func TestFailedReviewRefusesOnlyGuardedChanges(t *testing.T) {
	const stored = `{"metadata": {"finalizers": ["a"]}, "spec": {"backupPath": "s3://abc"}}`
	update := func(object string) admission.Response {
		var request admission.Request
		request.Resource.Resource, request.OldObject.Raw, request.Object.Raw = "mysqlbackups", []byte(stored), []byte(object)
		return accessReviewer{failingWriter{}}.Handle(t.Context(), request)
	}
	if got := update(`{"spec": {"backupPath": "s3://def"}}`); got.Allowed || !strings.Contains(got.Result.Message, "try again") {
		t.Errorf("an unreviewed change of the path got %+v, want a refusal", got.Result)
	}
	if got := update(`{"spec": {"backupPath": "s3://abc"}}`); !got.Allowed {
		t.Errorf("the removal of a finalizer got %+v, want it allowed", got.Result)
	}
}
