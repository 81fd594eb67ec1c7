// SPDX-License-Identifier: Apache-2.0

// Package objectstore stores objects in an S3 bucket or in a directory behind one interface.
package objectstore
