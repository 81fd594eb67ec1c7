// SPDX-License-Identifier: Apache-2.0

// Package redact removes rows, statements and credentials from messages that more people can read than the data.
package redact
