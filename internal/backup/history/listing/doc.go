// SPDX-License-Identifier: Apache-2.0

// Package listing is the contract between kubectl mysql history and the archiver's pod, which reads the archive.
package listing
