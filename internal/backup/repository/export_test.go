// SPDX-License-Identifier: Apache-2.0

package repository

// SetPageSize lets a test write pages without gigabytes of data.
func (u *Upload) SetPageSize(parts int) { u.inlineParts, u.pageParts = parts, parts }
