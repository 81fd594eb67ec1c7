// SPDX-License-Identifier: Apache-2.0

// Package identifier quotes the names of MySQL objects. It needs no driver, so pure packages can import it.
package identifier
