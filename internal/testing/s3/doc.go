// SPDX-License-Identifier: Apache-2.0

// Package s3 runs a real S3 server, versitygw, on loopback for a test.
package s3
