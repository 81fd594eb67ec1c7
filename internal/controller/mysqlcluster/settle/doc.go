// SPDX-License-Identifier: Apache-2.0

// Package settle times an automatic switchover so that kube-proxy applies its Service change at once (ADR 0015).
package settle
