// SPDX-License-Identifier: Apache-2.0

// Package watchdog ends a task that makes no progress. A limit on the total time would either stop the backup or the
// restore of a large database, or notice a hang only after days.
package watchdog
