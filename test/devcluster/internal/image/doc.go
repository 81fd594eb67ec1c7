// SPDX-License-Identifier: Apache-2.0

// Package image builds container images and OCI archives without Docker. The same input always produces the same bytes,
// so a digest identifies the content.
package image
