// SPDX-License-Identifier: Apache-2.0

// Package settings reverts runtime changes to the MySQL settings that durability depends on.
package settings
