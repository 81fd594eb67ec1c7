// SPDX-License-Identifier: Apache-2.0

// Package v1alpha1 is the simplified API of the operator: group mysql.keelson.dev, version v1alpha1. It has only the
// fields that most clusters need. Objects are stored as v1, and the fields that this version lacks are preserved.
//
// +kubebuilder:object:generate=true
// +groupName=mysql.keelson.dev
package v1alpha1
