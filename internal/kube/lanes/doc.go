// SPDX-License-Identifier: Apache-2.0

// Package lanes is a work queue in which urgent requests have their own workers, and can slow a backlog of the others.
package lanes
