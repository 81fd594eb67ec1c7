// SPDX-License-Identifier: Apache-2.0

// Package compat describes the public surface of a release, so that tests can check that later releases keep it.
//
// A surface is a list of facts, one per line, such as the type of a CRD field or the name of a metric. A later release
// may add facts but must not lose one. testdata/<release> holds the example manifests of a release, and the facts whose
// names its manual shows.
//
// `make release-record` copies this package into a checkout of the release and runs it there. Files other than tests
// may therefore use only those names of this module that every recorded release has.
package compat
