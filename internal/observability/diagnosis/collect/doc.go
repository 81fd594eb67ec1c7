// SPDX-License-Identifier: Apache-2.0

// Package collect reads the facts of a diagnosis report from the API server, for the operator and for the plugin.
package collect
