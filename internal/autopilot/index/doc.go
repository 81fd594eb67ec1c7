// SPDX-License-Identifier: Apache-2.0

// Package index describes an index that the autopilot has measured, and derives candidates from a query.
package index
