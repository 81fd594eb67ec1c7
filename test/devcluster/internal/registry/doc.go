// SPDX-License-Identifier: Apache-2.0

// Package registry implements the cluster's image registry and loads images into it.
//
// It serves every repository name. The nodes use it as a mirror for docker.io and ghcr.io, so manifests contain the
// same image names as in production. An unknown image returns 404, which causes a normal ErrImagePull.
package registry
