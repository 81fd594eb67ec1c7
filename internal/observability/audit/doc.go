// SPDX-License-Identifier: Apache-2.0

// Package audit records who changed the operator's kinds and what the operator did on its own. Every record goes to the
// log and, if one is configured, to an Elasticsearch-compatible sink. Recording never blocks and never fails.
package audit
