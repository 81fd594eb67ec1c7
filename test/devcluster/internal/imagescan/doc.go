// SPDX-License-Identifier: Apache-2.0

// Package imagescan checks the user, files and modes of an image that contains one static program, and extracts its
// executables for a vulnerability scanner.
package imagescan
