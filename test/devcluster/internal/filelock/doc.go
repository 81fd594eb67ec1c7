// SPDX-License-Identifier: Apache-2.0

// Package filelock provides mutual exclusion between the processes of this machine.
package filelock
