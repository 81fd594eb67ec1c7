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

// EnvName is the environment variable in which OLM passes the OperatorCondition's name to operator-lib. It is empty
// without OLM and with OLM v1.
const EnvName = "OPERATOR_CONDITION_NAME"

// Upgradeable reads and writes the Upgradeable condition.
type Upgradeable struct {
	condition conditions.Condition
}

// New returns the Upgradeable condition of the OperatorCondition named by EnvName. The client must be uncached, because
// OLM does not grant permission to watch OperatorConditions.
func New(uncached client.Client) (*Upgradeable, error) {
	condition, err := conditions.InClusterFactory{Client: uncached}.NewCondition(apiv2.ConditionType(apiv2.Upgradeable))
	if err != nil {
		return nil, fmt.Errorf("find the OperatorCondition: %w", err)
	}
	return &Upgradeable{condition: condition}, nil
}

// Get returns the condition, or the zero value if it was never set. operator-lib does not distinguish that from a read
// error; Set reads again and returns the error.
func (u *Upgradeable) Get(ctx context.Context) metav1.Condition {
	is, err := u.condition.Get(ctx)
	if err != nil {
		return metav1.Condition{}
	}
	return *is
}

// Set writes the status, reason and message. A missing OperatorCondition is not an error, because OLM deletes it with
// its release before that release's last pod has stopped.
func (u *Upgradeable) Set(ctx context.Context, want metav1.Condition) error {
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		return u.condition.Set(ctx, want.Status, conditions.WithReason(want.Reason), conditions.WithMessage(want.Message))
	})
	if err != nil && !apierrors.IsNotFound(err) && !meta.IsNoMatchError(err) {
		return fmt.Errorf("set condition Upgradeable: %w", err)
	}
	return nil
}
