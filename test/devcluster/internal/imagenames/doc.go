// SPDX-License-Identifier: Apache-2.0

// Package imagenames reads make/images.mk, which defines the names of all container images.
package imagenames
