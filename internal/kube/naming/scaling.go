// SPDX-License-Identifier: Apache-2.0

package naming

// OwnerScaling is the field owner of status.scaling.
const OwnerScaling = "mysql-operator/scaling"

// Annotations on PVCs.
const (
	// AnnotationReclone, with the value "true", requests that the instance be re-cloned onto a new PVC.
	AnnotationReclone = Group + "/reclone"
	// AnnotationRetained is the reason why a scale-in has retained the PVC of a removed instance. The PVC of a read
	// replica has it for as long as a removal would retain it.
	AnnotationRetained = Group + "/retained"
	// AnnotationStorageGeneration is the status.scaling.storage.generation for which the operator created the PVC.
	AnnotationStorageGeneration = Group + "/storage-generation"
)

// Finalizers on PVCs.
const (
	// FinalizerProtection keeps the PVCs of a cluster with spec.deletionProtection.
	FinalizerProtection = Group + "/deletion-protection"
	// FinalizerReplacement keeps a deleted PVC until the operator creates its successor.
	FinalizerReplacement = Group + "/replacement"
)
