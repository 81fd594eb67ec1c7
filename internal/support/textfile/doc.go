// SPDX-License-Identifier: Apache-2.0

// Package textfile reads certificates and keys as Windows programs save them.
package textfile
