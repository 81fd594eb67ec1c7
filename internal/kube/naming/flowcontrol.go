// SPDX-License-Identifier: Apache-2.0

package naming

// OwnerFlowControl owns the condition CatchUpBounded of a cluster.
const OwnerFlowControl = "mysql-operator/flow-control"
