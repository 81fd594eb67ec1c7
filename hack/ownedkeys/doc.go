// SPDX-License-Identifier: Apache-2.0

// Command ownedkeys regenerates the CEL rules that reject operator-owned keys in spec.mysql.config, from the list in
// internal/mysql/mycnf. It rewrites the two validation markers in place; `make manifests` runs it before
// controller-gen.
//
// Its only argument is the Go file that contains the markers.
package main
