// SPDX-License-Identifier: Apache-2.0

package v1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// AllowedNamespaces selects namespaces that may create their own databases and accounts in a cluster.
type AllowedNamespaces struct {
	// selector selects namespaces by their labels. The empty selector, {}, selects all. The label
	// kubernetes.io/metadata.name holds the name of a namespace.
	// +required
	Selector *metav1.LabelSelector `json:"selector,omitempty"`

	// allowedGrants are what the MySQLUsers of these namespaces may have in addition to privileges on the databases that
	// their namespace created. Removing one ends the sessions of these namespaces once.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +optional
	AllowedGrants []Grant `json:"allowedGrants,omitempty"`
}
