// SPDX-License-Identifier: Apache-2.0

package v1

import "k8s.io/apimachinery/pkg/api/resource"

// StorageSpec configures the data volume of each instance.
//
// +kubebuilder:validation:XValidation:rule="!has(self.maxSize) || [string(self.maxSize), string(self.size)].exists(s, s.matches('[eE][+-]?[0-9]{3}')) || quantity(string(self.maxSize)).compareTo(quantity(string(self.size))) >= 0",message="storage.maxSize may not be smaller than storage.size: it is the limit for automatic expansion",messageExpression="'%s: storage.maxSize may not be smaller than storage.size: it is the limit for automatic expansion'.format([string(self.maxSize)])",fieldPath=".maxSize"
type StorageSpec struct {
	// The rules reject three-digit exponents before parsing, because Kubernetes takes hours to parse 1e-999999999.

	// size is the requested size of each volume, from 512Mi to 1Pi, for example 10Gi. It can be increased if the
	// StorageClass allows expansion. If it is decreased, the instances are re-cloned onto smaller volumes one at a time,
	// provided that the data fits.
	// +kubebuilder:validation:XValidation:rule="!string(self).matches('[eE][+-]?[0-9]{3}') && quantity(string(self)).compareTo(quantity('512Mi')) >= 0 && quantity(string(self)).compareTo(quantity('1Pi')) <= 0",message="storage size must be between 512Mi and 1Pi, for example 10Gi"
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Size of each volume",order=3,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	Size resource.Quantity `json:"size,omitzero"`

	// maxSize enables automatic expansion, for example 100Gi: a volume that is 80% full grows by 50%, up to this size. It
	// must be between size and 1Pi, and the StorageClass must allow expansion. If it is unset, a volume grows only when
	// size is increased.
	// +kubebuilder:validation:XValidation:rule="!string(self).matches('[eE][+-]?[0-9]{3}') && quantity(string(self)).compareTo(quantity('1Pi')) <= 0",message="storage.maxSize must be at most 1Pi, for example 100Gi"
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Maximum size for automatic expansion",order=3,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	MaxSize *resource.Quantity `json:"maxSize,omitempty"`

	// storageClassName is the StorageClass of the volumes. If it is unset, the default StorageClass is used. If it is
	// changed to another name, the instances are re-cloned onto new volumes one at a time.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Storage class",order=3,xDescriptors={"urn:alm:descriptor:io.kubernetes:StorageClass"}
	StorageClassName *string `json:"storageClassName,omitempty"`
}
