// SPDX-License-Identifier: Apache-2.0

// Package call carries the requests of the operator to the agent of an import or a site: JSON over mutual TLS.
package call
