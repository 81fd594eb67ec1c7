// SPDX-License-Identifier: Apache-2.0

// Package schedule evaluates the cron schedules of backups, drills and maintenance windows. It has no clock.
package schedule
