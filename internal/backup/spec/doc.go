// SPDX-License-Identifier: Apache-2.0

// Package spec interprets the backup settings of the API: storage paths and defaults. It does no I/O.
package spec
