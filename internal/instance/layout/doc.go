// SPDX-License-Identifier: Apache-2.0

// Package layout defines the file locations in an instance pod. Tests can relocate them.
package layout
