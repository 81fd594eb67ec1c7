// SPDX-License-Identifier: Apache-2.0

// Package poll runs slow queries in the background and caches their result, so that the manager's loop never waits
// for them.
package poll
