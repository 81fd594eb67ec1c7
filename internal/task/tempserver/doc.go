// SPDX-License-Identifier: Apache-2.0

// Package tempserver runs the temporary mysqld of a backup, restore or drill.
package tempserver
