// SPDX-License-Identifier: Apache-2.0

// Package version lists the operator's releases and the MySQL versions that they support.
package version
