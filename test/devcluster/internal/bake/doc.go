// SPDX-License-Identifier: Apache-2.0

// Package bake builds the project's images: the operator, the OLM bundle and catalog, and the MySQL, S3 and pause
// images of the development cluster.
package bake
