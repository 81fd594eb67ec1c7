// SPDX-License-Identifier: Apache-2.0

// Package install implements the init container of an instance pod. It copies the manager binary and the MySQL
// settings to where the MySQL container uses them.
package install
