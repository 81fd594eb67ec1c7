// SPDX-License-Identifier: Apache-2.0

// Package plan defines the stored backup format and decides, without I/O, what a restore needs and what retention may
// delete.
package plan
