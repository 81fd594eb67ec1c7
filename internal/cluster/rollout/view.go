// SPDX-License-Identifier: Apache-2.0

package rollout

import "time"

// View is the complete input of a decision.
type View struct {
	// Paused is true if the user has paused reconciliation.
	Paused bool
	// SpecInvalid is true if the spec fails validation, so the pod template may not reflect it.
	SpecInvalid bool
	// Bootstrapped is true once the cluster has data.
	Bootstrapped bool
	// Primary is the recorded primary, or empty.
	Primary string
	// Instances lists the desired instances and any others that have a pod, by ordinal.
	Instances []Instance
	// Request is the pending restart request, or the zero value.
	Request Request
	// Update is the input of rolling updates.
	Update Update
}

// Request is a user's request to restart one instance or all.
type Request struct {
	ID string
	// All is true for a rolling restart of all instances. With Retry it rolls out the failed revision again.
	All, Retry bool
	Instance   string
	// PodUID is the pod to delete. Naming it makes the request idempotent without any stored progress.
	PodUID string
	// Age is the time since the request was made. It is negative if the client's clock is ahead, and the maximum
	// duration if the request has no time.
	Age time.Duration
}

// Instance is the state of one instance.
type Instance struct {
	Name string
	Pod  Pod
	// InSync is true if the instance is in the stored in-sync set.
	InSync bool
	// FenceRequested is true if the user has asked to fence the instance.
	FenceRequested bool
	// PVCTerminating is true if the instance's PVC will be removed with its pod.
	PVCTerminating bool
	// Reachable is true if the instance has reported within the failure threshold.
	Reachable bool
	// LastContactAge is the time since its last report, or since the operator started waiting for the first one.
	LastContactAge time.Duration
	// ReportsReady is true if its last report said that it is ready. The pod condition may lag behind.
	ReportsReady bool
	// Working is true if its last report said that it is initializing, cloning, starting or running.
	Working bool
	// MySQLRunning, Cloning and Donating are true if a recent report says that mysqld is running, that the instance is
	// being cloned, or that a clone or a backup reads from it.
	MySQLRunning, Cloning, Donating bool
	// AwaitsMemory is true if it has no data because it or its donor lacks memory for a clone, which the update raises.
	AwaitsMemory bool
	// AwaitsClone is true for a primary that can commit nothing until another instance has been cloned. It is set only
	// while the update raises the memory.
	AwaitsClone bool
	// Advancing is true if a recent report shows that its recovery, catch-up or buffer pool resize makes progress.
	Advancing bool
	// PodAge is how long the operator has seen the current pod, or its absence.
	PodAge time.Duration
	// Crash is why mysqld has exited or may not start, as reported from the current pod.
	Crash string
	// CrashLooping is true if mysqld or its container keeps exiting. Unlike Crash, it stays true while the instance is
	// briefly Ready between two exits.
	CrashLooping bool
	// PodFailure is why the pod or one of its containers cannot start. Unschedulable is true if no node fits it.
	PodFailure    string
	Unschedulable bool
	// Substitutes is set for the instance that keeps an earlier series. It maps the update's revisions to its own.
	Substitutes map[string]string
	// Misplaced is true if that instance cannot work with the series of its pod.
	Misplaced bool
	// Ahead is true after a return while it still has the later series.
	Ahead bool
	// Problem describes any other problem of the instance.
	Problem string
}

// Pod is the state of an instance's pod. The zero value means that there is none.
type Pod struct {
	Exists bool
	UID    string
	// Terminating is true if the pod has a deletion timestamp.
	Terminating bool
	// PastGracePeriod is the time since a terminating pod's grace period ended. It is negative until then.
	PastGracePeriod time.Duration
	// Outdated is true if the pod was created from an older template.
	Outdated bool
	// ManagerImage is the operator image that the pod takes its instance manager from.
	ManagerImage string
	// Revision is the revision that the pod runs.
	Revision string
	// Recorded is true if the content of that revision is stored, so that a rollback could return to it.
	Recorded bool
	// Applying is true if the revision was only partly applied without a restart.
	Applying bool
	// Online is true if the pod can reach the goal of the update without a restart.
	Online bool
	// Evicted is true if the kubelet has evicted or rejected the pod.
	Evicted bool
	// Running is true if the pod phase is Running.
	Running bool
	// Ready is true if the pod is Ready and not terminating.
	Ready bool
	// WasReady is true if the pod has been Ready at some time.
	WasReady bool
	// NotReadyFor is how long the pod's Ready condition has not been True.
	NotReadyFor time.Duration
	// Failing is true if the mysql container cannot be scheduled, pulled or started, or is crash-looping.
	Failing bool
	// ContainerRunning is true if the mysql container is running.
	ContainerRunning bool
	// ContainerStarted is true if the mysql container has run at some time.
	ContainerStarted bool
	// NodeNotReadyFor is how long the pod's node has been reachable but NotReady.
	NodeNotReadyFor time.Duration
}

// instance returns the named instance, or the zero value.
func (v View) instance(name string) Instance {
	for _, i := range v.Instances {
		if i.Name == name {
			return i
		}
	}
	return Instance{}
}
