// SPDX-License-Identifier: Apache-2.0

// Package legacy runs the servers that tests import from: real MySQL of any version, outside Kubernetes.
package legacy
