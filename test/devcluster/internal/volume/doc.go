// SPDX-License-Identifier: Apache-2.0

// Package volume stores the cluster's volumes on the host.
//
// A volume is a directory with a description and the content. The content is either a disk image with a file system,
// whose size is enforced, or a plain directory, which is faster and limited only by the host's disk. It survives the
// loss of its node and a restart of the cluster. A snapshot is a copy of a disk image.
package volume
