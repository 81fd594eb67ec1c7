// SPDX-License-Identifier: Apache-2.0

// Package sites runs the agent of a cluster with spec.sites, and stores what package site decides (ADR 0076).
package sites
