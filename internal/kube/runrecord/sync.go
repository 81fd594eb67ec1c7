// SPDX-License-Identifier: Apache-2.0

package runrecord

import (
	"context"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Sync finishes an object that has run before, and brings its record up to date. It fills object with what is stored.
// Call it before the first action, and act only if it succeeds and the object is still unfinished.
func Sync(ctx context.Context, c client.Client, owner string, object client.Object, now time.Time) error {
	if lacksResult(object) {
		if err := storeResult(ctx, c, client.FieldOwner(owner), object, now); err != nil {
			return err
		}
	}
	if !Outdated(object) {
		return nil
	}
	before, _ := object.DeepCopyObject().(client.Object)
	object.SetAnnotations(labels.Merge(object.GetAnnotations(), labels.Set{naming.AnnotationRun: encode(object)}))
	return kube.PatchExact(ctx, c, before, object, owner)
}

func storeResult(ctx context.Context, c client.Client, owner client.FieldOwner, object client.Object, now time.Time) error {
	before, _ := object.DeepCopyObject().(client.Object)
	adoptResult(object, now)
	if err := kube.StoreStatus(ctx, c, owner, before, object); !apierrors.IsInvalid(err) {
		return err
	}
	fail(object, now)
	return kube.StoreStatus(ctx, c, owner, before, object)
}

// Changed passes changes of the spec, and any change after which the record is outdated.
func Changed() predicate.Predicate {
	return predicate.Or[client.Object](predicate.GenerationChangedPredicate{}, predicate.NewPredicateFuncs(Outdated))
}
