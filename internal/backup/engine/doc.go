// SPDX-License-Identifier: Apache-2.0

// Package engine runs the tasks of backup pods: backup, deletion, archiving, restore and restore drills.
package engine
