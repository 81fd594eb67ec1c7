// SPDX-License-Identifier: Apache-2.0

// Package verify implements `kubectl mysql verify`.
package verify
