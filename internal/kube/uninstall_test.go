// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// oneChangedCRD answers with meta and err for the CRD of one resource, and with an old, intact CRD for all others.
type oneChangedCRD struct {
	client.Reader

	resource string
	meta     metav1.ObjectMeta
	err      error
}

func (r oneChangedCRD) Get(_ context.Context, key client.ObjectKey, object client.Object, _ ...client.GetOption) error {
	if !strings.HasPrefix(key.Name, r.resource+".") {
		return nil
	}
	object.(*metav1.PartialObjectMetadata).ObjectMeta = r.meta
	return r.err
}

func TestUninstallCauseRecognizesDeletedCRDs(t *testing.T) {
	t.Parallel()
	second := func(n int64) metav1.Time { return metav1.NewTime(time.Unix(n, 0)) }
	installed := func(n int64) metav1.ObjectMeta { return metav1.ObjectMeta{CreationTimestamp: second(n)} }
	deleted := &metav1.ObjectMeta{CreationTimestamp: second(10), DeletionTimestamp: new(second(20))}
	for name, test := range map[string]struct {
		crd  oneChangedCRD
		want string
	}{
		"intact":                        {crd: oneChangedCRD{meta: installed(5)}},
		"installed before the deletion": {crd: oneChangedCRD{meta: installed(19)}},
		"installed during the deletion": {crd: oneChangedCRD{meta: installed(20)}, want: "was installed after"},
		"installed after the deletion":  {crd: oneChangedCRD{meta: installed(30)}, want: "was installed after"},
		"terminating":                   {crd: oneChangedCRD{meta: *deleted}, want: "is being deleted"},
		"gone":                          {crd: oneChangedCRD{err: apierrors.NewNotFound(schema.GroupResource{}, "")}, want: "was deleted"},
	} {
		for _, resource := range []string{"mysqlclusters", "mysqlbackups", "mysqlbackupschedules", "mysqlrestores", "mysqlusers"} {
			test.crd.resource = resource
			got, err := UninstallCause(t.Context(), test.crd, deleted, "mysqlusers")
			if err != nil || (got == "") != (test.want == "") || !strings.Contains(got, test.want) {
				t.Errorf("%s %s: got %q, %v; want %q", resource, name, got, err, test.want)
			}
		}
	}
}

// An uninstallation also removes the operator's permissions.
func TestUninstallCauseFailsIfACRDIsUnreadable(t *testing.T) {
	t.Parallel()
	forbidden := apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("no role"))
	_, err := UninstallCause(t.Context(), oneChangedCRD{resource: "mysqlrestores", err: forbidden}, &metav1.ObjectMeta{})
	if !apierrors.IsForbidden(err) {
		t.Errorf("got %v, want the API server's refusal", err)
	}
}
