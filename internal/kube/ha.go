// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// ErrHAChanged means that status.ha changed after the decision was made. The caller must discard the decision and
// retry.
var ErrHAChanged = errors.New("status.ha changed since the decision was made")

// maxDecisions is the length limit of status.decisions in the API's validation markers.
const maxDecisions = 10

// Decided is the new HA state and its journal entry. They are stored in one write, so the journal records every change
// at no extra cost.
type Decided struct {
	HA    mysqlv1.HAStatus
	Entry mysqlv1.DecisionStatus
	// ResetSite makes a site join again, so that it needs a confirmation to accept writes.
	ResetSite bool
}

// SetHA puts a state into status.ha with the next revision, so that instances refuse older orders. It is the only
// writer of status.ha. Store the result with a compare-and-swap: UpdateHA, or StoreStatus if a step changes with it.
func SetHA(status *mysqlv1.MySQLClusterStatus, ha mysqlv1.HAStatus) {
	ha.Revision = ptr.Deref(status.HA, mysqlv1.HAStatus{}).Revision + 1
	status.HA = ha.DeepCopy()
}

// UpdateHA stores want.HA as status.ha, and returns the stored state. It uses a compare-and-swap, so only one decision
// is stored for each revision, even with two leaders or a stale cache (HA rule A7). Clients may be waiting, so it reads
// from the API server only if the cache is outdated.
func UpdateHA(ctx context.Context, c client.Client, uncached client.Reader, seen *mysqlv1.MySQLCluster, want Decided) (*mysqlv1.HAStatus, error) {
	key, cached, live := client.ObjectKeyFromObject(seen), &mysqlv1.MySQLCluster{}, &mysqlv1.MySQLCluster{}
	if c.Get(ctx, key, cached, client.DisableReadYourWritesConsistency) == nil {
		if stored, err := swapHA(ctx, c, cached, seen, want); !errors.Is(err, ErrHAChanged) {
			return stored, err
		}
	}
	if err := uncached.Get(ctx, key, live); err != nil {
		return nil, fmt.Errorf("read MySQLCluster %s: %w", seen.Name, err)
	}
	return swapHA(ctx, c, live, seen, want)
}

// swapHA writes the decision if live has the state that was seen, and is still the current version of the object.
func swapHA(ctx context.Context, c client.Client, live, seen *mysqlv1.MySQLCluster, want Decided) (*mysqlv1.HAStatus, error) {
	if live.UID != seen.UID || haVersion(live) != haVersion(seen) {
		return nil, ErrHAChanged
	}
	SetHA(&live.Status, want.HA)
	live.ManagedFields = nil // the API server would decode them, and then use its own
	if want.ResetSite && live.Status.Sites != nil {
		live.Status.Sites.Ticket = ""
	}
	live.Status.Decisions = append(live.Status.Decisions, want.Entry)
	live.Status.Decisions = live.Status.Decisions[max(0, len(live.Status.Decisions)-maxDecisions):]
	switch err := c.Status().Update(ctx, live, client.FieldOwner(naming.OwnerStatus)); {
	case apierrors.IsConflict(err):
		return nil, ErrHAChanged
	case err != nil:
		return nil, fmt.Errorf("store status.ha of MySQLCluster %s: %w", seen.Name, err)
	}
	return live.Status.HA.DeepCopy(), nil
}

// version identifies one stored state of status.ha.
type version struct{ epoch, revision int64 }

func haVersion(cluster *mysqlv1.MySQLCluster) version {
	if cluster.Status.HA == nil {
		return version{}
	}
	return version{epoch: cluster.Status.HA.Epoch, revision: cluster.Status.HA.Revision}
}
