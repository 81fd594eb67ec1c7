// SPDX-License-Identifier: Apache-2.0

// Package stores runs Azurite, fake-gcs-server and MinIO on loopback for the tests of make test-stores.
package stores
