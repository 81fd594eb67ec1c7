// SPDX-License-Identifier: Apache-2.0

// Package wire is the protocol between the operator and the instances, and between instances: wire.proto and the Go
// code generated from it. It contains no logic.
package wire
