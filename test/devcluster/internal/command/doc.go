// SPDX-License-Identifier: Apache-2.0

// Package command runs programs on the host and includes their output in errors.
package command
