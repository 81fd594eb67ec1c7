// SPDX-License-Identifier: Apache-2.0

// Package opensearch runs a single OpenSearch node on loopback for tests.
package opensearch
