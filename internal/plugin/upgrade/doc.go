// SPDX-License-Identifier: Apache-2.0

// Package upgrade implements `kubectl mysql upgrade`.
package upgrade
