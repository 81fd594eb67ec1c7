// SPDX-License-Identifier: Apache-2.0

// Package peers is the gRPC client with which an instance calls the other instances, using its own mTLS identity.
package peers
