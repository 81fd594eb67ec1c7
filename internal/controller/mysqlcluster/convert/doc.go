// SPDX-License-Identifier: Apache-2.0

// Package convert translates between the planner's types and those of the API and the wire protocol. Its functions are
// pure.
package convert
