// SPDX-License-Identifier: Apache-2.0

// Package secrettemplate renders the further keys of a connection Secret. The syntax is that of Go templates, limited
// to fields and pipes. Templates come from every namespace, and a loop or printf could exhaust the operator.
package secrettemplate
