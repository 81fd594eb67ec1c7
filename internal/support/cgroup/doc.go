// SPDX-License-Identifier: Apache-2.0

// Package cgroup reads the limits and the usage of a container from cgroup v2 or v1.
package cgroup
