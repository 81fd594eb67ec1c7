// SPDX-License-Identifier: Apache-2.0

package olm

import (
	"context"
	"fmt"

	apiv2 "github.com/operator-framework/api/pkg/operators/v2"
	"github.com/operator-framework/operator-lib/conditions"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// AddToScheme adds the type OperatorCondition to a scheme.
func AddToScheme(scheme *runtime.Scheme) error {
	if err := apiv2.AddToScheme(scheme); err != nil {
		return fmt.Errorf("add OperatorCondition to scheme: %w", err)
	}
	return nil
}

// EnvName is the environment variable in which OLM says the name of the OperatorCondition; operator-lib reads it. It is
// empty where nobody asks: without OLM, and with OLM v1.
const EnvName = "OPERATOR_CONDITION_NAME"

// Upgradeable is the condition of that name.
type Upgradeable struct {
	condition conditions.Condition
}

// New returns the condition Upgradeable of the OperatorCondition that EnvName names. The client must not be cached: a watch on
// OperatorConditions would need rights that OLM does not give.
func New(uncached client.Client) (*Upgradeable, error) {
	condition, err := conditions.InClusterFactory{Client: uncached}.NewCondition(apiv2.ConditionType(apiv2.Upgradeable))
	if err != nil {
		return nil, fmt.Errorf("find the OperatorCondition: %w", err)
	}
	return &Upgradeable{condition: condition}, nil
}

// Get returns the condition; the zero value while it was never set. operator-lib has no error of its own for that, so one that
// cannot be read looks the same: Set reads again, and says what is wrong.
func (u *Upgradeable) Get(ctx context.Context) metav1.Condition {
	is, err := u.condition.Get(ctx)
	if err != nil {
		return metav1.Condition{}
	}
	return *is
}

// Set writes the status, the reason and the message. An OperatorCondition that does not exist is no error: OLM removes it with
// the release that it speaks of, before the last pod of that release has ended.
func (u *Upgradeable) Set(ctx context.Context, want metav1.Condition) error {
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		return u.condition.Set(ctx, want.Status, conditions.WithReason(want.Reason), conditions.WithMessage(want.Message))
	})
	if err != nil && !apierrors.IsNotFound(err) && !meta.IsNoMatchError(err) {
		return fmt.Errorf("set condition Upgradeable: %w", err)
	}
	return nil
}
