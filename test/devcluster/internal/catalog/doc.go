// SPDX-License-Identifier: Apache-2.0

// Package catalog renders the file-based OLM catalog from its template. opm reads bundles only from a registry, so a
// temporary registry on the loopback interface holds them. A catalog can therefore be rendered before anything is
// published, and contains the digests that the published bundles will have.
package catalog
