// SPDX-License-Identifier: Apache-2.0

// Package top serves `kubectl mysql top`, `sessions` and `kill` in the pod. It runs in a process of its own, not in the
// instance manager, and removes the literals from statements before they leave the pod.
package top
