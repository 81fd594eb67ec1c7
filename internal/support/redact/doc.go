// SPDX-License-Identifier: Apache-2.0

// Package redact removes rows, statements and credentials from a message that users without access to the data can read.
package redact
