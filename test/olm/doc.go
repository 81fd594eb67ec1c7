// SPDX-License-Identifier: Apache-2.0

// Package olm validates the OLM bundle and the catalog against the rules of OLM, consoles, the OperatorHub pipelines
// and the scorecard. It is a separate module because those libraries have many dependencies.
package olm
