// SPDX-License-Identifier: Apache-2.0

package v1

// ConditionType is the type of a condition of a MySQLCluster. The comment of each constant is its contract.
type ConditionType string

const (
	// ConditionReady is the summary that `kubectl wait --for=condition=Ready` wants.
	// True: Available, Durable (a single instance is taken as asked for), and every instance asked for is Ready. Reason
	// AllInstancesReady.
	// False: one of these is not so. What keeps a pod from running (ImagePullFailed, PodUnschedulable, ContainerFailing)
	// comes before the planner's reasons, because it is what a person must mend. Deleting comes before all.
	// Unknown: never.
	ConditionReady ConditionType = "Ready"
	// ConditionAvailable tells whether the cluster accepts writes now.
	// True: the primary is open. Reason PrimaryOpen.
	// False: it is not; the reason is the planner's (Bootstrapping, PrimaryDown, WaitingForInstances, …), or Deleting.
	// Unknown: the primary's manager does not answer, so nobody can tell. Reason PrimaryUnreachable.
	ConditionAvailable ConditionType = "Available"
	// ConditionDurable tells whether an acknowledged write survives the loss of the primary.
	// True: at least minInSync instances are in sync, and more than one where replicas > 1. Reason InSync.
	// False: fewer are. Reason TooFewInSync, or SingleInstance for replicas: 1. Or fewer would be without those whose volume claim is
	// being deleted, since it goes with the pod. Reason VolumeClaimDeleted.
	// Unknown: before bootstrap. Reason NotBootstrapped.
	ConditionDurable ConditionType = "Durable"
	// ConditionProgressing tells whether the operator is changing something.
	// True: a step is under way; the reason is the planner's, or Deleting.
	// False: nothing is to be done. Reason Steady; or a person must help: the planner's reason.
	ConditionProgressing ConditionType = "Progressing"
	// ConditionUpToDate tells whether every instance runs what the spec says.
	// True: it does. Reason AllUpToDate.
	// False: RestartPending: the message names the instances that run with older settings or pod template; they
	// take the new ones when they are restarted. StorageGrowing: volumes are being expanded. StorageGrowRefused: their
	// StorageClass does not let them grow. SeriesRefused: the image or the spec is of another MySQL series than the data,
	// and an instance that is restarted does not start. InvalidSpec: the spec cannot be carried out as written; the message says what to change. ApplyFailed: the API server refused an object.
	// Unknown: the StatefulSet controller has not looked at the newest pod template, so nobody can tell which pods are
	// older. Reason WaitingForStatefulSet. Or the cluster is paused and not compared with its spec. Reason PausedByUser.
	ConditionUpToDate ConditionType = "UpToDate"
	// ConditionCertificatesValid tells whether the cluster's certificates are valid for long enough.
	// True: reason Valid. False: Expiring (renewal failed) or Invalid (the CA Secret cannot be used).
	ConditionCertificatesValid ConditionType = "CertificatesValid"
	// ConditionPaused tells whether the operator was told to keep its hands off.
	// True: annotation mysql.keelson.dev/paused is "true". Reason PausedByUser. False: reason NotPaused.
	ConditionPaused ConditionType = "Paused"
	// ConditionDegraded is computed for consoles.
	// True: a volume claim in use was deleted, reason VolumeClaimDeleted. The cluster is not Durable, with the reason of that; a single instance is
	// taken as asked for. An instance is not Ready: InstancesNotReady. A mysqld runs and gets nothing done: InstanceHangs. A disk is slow: DiskSlow.
	// An instance ran out of memory within the last hour: OutOfMemory. It came back by itself, and may run out again.
	// False: none of these. Reason AllInstancesReady.
	ConditionDegraded ConditionType = "Degraded"
)

// Reason is the reason of a condition, an event, a metric or a decision. Reasons that the planner gives have the
// same text there; a test compares the two lists.
type Reason string

// Reasons that the operator gives besides the planner's (docs/reference/conditions.md lists both).
const (
	// ReasonAllInstancesReady means that every instance asked for is Ready.
	ReasonAllInstancesReady Reason = "AllInstancesReady"
	// ReasonInstancesNotReady means that not every instance is Ready. The message names those that are not, and why.
	ReasonInstancesNotReady Reason = "InstancesNotReady"
	// ReasonPrimaryOpen means that the primary accepts writes.
	ReasonPrimaryOpen Reason = "PrimaryOpen"
	// ReasonPrimaryUnreachable means that the primary's manager does not answer the operator. Clients may well reach the primary.
	ReasonPrimaryUnreachable Reason = "PrimaryUnreachable"
	// ReasonInSync means that at least minInSync instances hold every acknowledged write.
	ReasonInSync Reason = "InSync"
	// ReasonTooFewInSync means that fewer than minInSync instances hold every acknowledged write. Bring the lost ones back.
	ReasonTooFewInSync Reason = "TooFewInSync"
	// ReasonSingleInstance means that there is one instance only, as asked for, and so no copy.
	ReasonSingleInstance Reason = "SingleInstance"
	// ReasonVolumeClaimDeleted means that somebody deleted volume claims that are in use: each goes with its pod, whenever that ends. Restart the
	// instances that the message names one at a time, while others are in sync, and never the only one. Each is cloned onto a new volume.
	ReasonVolumeClaimDeleted Reason = "VolumeClaimDeleted"
	// ReasonInstanceHangs means that a mysqld runs and gets nothing done: its disk is full or stands still, its storage engine does, or it does not
	// answer. The message says which. A primary that hangs is replaced where another instance does better. Give a
	// full volume more room.
	ReasonInstanceHangs Reason = "InstanceHangs"
	// ReasonDiskSlow means that most small writes to the volume of an instance take long, so that commits may be slow too. The message says
	// which. No role changes for that: give the instance a faster disk, or less to write.
	ReasonDiskSlow Reason = "DiskSlow"
	// ReasonOutOfMemory means that the kernel killed a container, or its mysqld, since it had used up its memory. The message says which, and when. Raise
	// spec.resources.limits.memory, or give it less to do.
	ReasonOutOfMemory Reason = "OutOfMemory"
	// ReasonNotBootstrapped means that the cluster has no data yet.
	ReasonNotBootstrapped Reason = "NotBootstrapped"
	// ReasonSteady means that nothing is to be done.
	ReasonSteady Reason = "Steady"
	// ReasonAllUpToDate means that every instance runs what the spec says.
	ReasonAllUpToDate Reason = "AllUpToDate"
	// ReasonRestartPending means that instances run with older settings or an older pod template. They take the new ones when their pods
	// are deleted, one after the other.
	ReasonRestartPending Reason = "RestartPending"
	// ReasonStorageGrowing means that volumes are being expanded.
	ReasonStorageGrowing Reason = "StorageGrowing"
	// ReasonWaitingForStatefulSet means that the StatefulSet controller has not looked at the newest pod template yet.
	ReasonWaitingForStatefulSet Reason = "WaitingForStatefulSet"
	// ReasonStorageGrowRefused means that the StorageClass does not let its volumes grow. Set allowVolumeExpansion on it if its driver
	// can do it; else make room on the volumes, since storage.size cannot be set back; storage.maxSize can be
	// taken out.
	ReasonStorageGrowRefused Reason = "StorageGrowRefused"
	// ReasonSeriesRefused means that an image holds another MySQL series than the cluster's data is of, or that the spec asks for one.
	// Instances do not start with it, so that the data stays as it is. Set spec.image or spec.version back.
	ReasonSeriesRefused Reason = "SeriesRefused"
	// ReasonInvalidSpec means that the spec cannot be carried out as written. The message says what to change.
	ReasonInvalidSpec Reason = "InvalidSpec"
	// ReasonApplyFailed means that the API server refused an object of the cluster. The message says which, and why.
	ReasonApplyFailed Reason = "ApplyFailed"
	// ReasonCertificatesValid means that certificates are valid and renewed in time.
	ReasonCertificatesValid Reason = "Valid"
	// ReasonExpiring means that a certificate could not be renewed, or that the authority ends soon. The message says what to do.
	ReasonExpiring Reason = "Expiring"
	// ReasonCertificateInvalid means that the Secret of the authority cannot be used. Delete it and a new authority is made.
	ReasonCertificateInvalid Reason = "Invalid"
	// ReasonPausedByUser means that the annotation mysql.keelson.dev/paused is "true". Remove it and the operator goes on.
	ReasonPausedByUser Reason = "PausedByUser"
	// ReasonNotPaused means that the operator looks after the cluster.
	ReasonNotPaused Reason = "NotPaused"
	// ReasonImagePullFailed means that an image cannot be pulled. Correct spec.version, spec.image or spec.imagePullSecrets.
	ReasonImagePullFailed Reason = "ImagePullFailed"
	// ReasonPodUnschedulable means that no node takes a pod. The message holds the scheduler's words.
	ReasonPodUnschedulable Reason = "PodUnschedulable"
	// ReasonContainerFailing means that a container of a pod cannot start, or ends again and again. The message says how.
	ReasonContainerFailing Reason = "ContainerFailing"
	// ReasonDeleting means that the cluster is being deleted. The message says what that waits for.
	ReasonDeleting Reason = "Deleting"
)
