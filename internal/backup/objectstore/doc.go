// SPDX-License-Identifier: Apache-2.0

// Package objectstore stores objects in S3, Azure Blob Storage, Google Cloud Storage or a directory,
// behind one interface.
package objectstore
