// SPDX-License-Identifier: Apache-2.0

// Package resources builds the desired child objects of a cluster. It consists of pure functions from the spec to typed
// apply configurations, with one file for each kind. The golden YAML in testdata shows the results.
package resources
