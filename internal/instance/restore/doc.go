// SPDX-License-Identifier: Apache-2.0

// Package restore is the part of a restore that runs in an instance pod: it sets replaced data aside, and clones the
// restored data from the restore Job.
package restore
