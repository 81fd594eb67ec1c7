// SPDX-License-Identifier: Apache-2.0

// Package olm sets the Upgradeable condition of the operator's OperatorCondition, which tells the Operator Lifecycle
// Manager (OLM) whether it may upgrade the operator. It also keeps OLM's webhook certificate across an upgrade.
package olm
