// SPDX-License-Identifier: Apache-2.0

// Package replay reads archived binlog files and applies them with the parallel applier of a temporary server.
package replay
