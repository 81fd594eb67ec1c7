// SPDX-License-Identifier: Apache-2.0

// Package task is the contract between the operator and its backup pods. A pod has no access to the Kubernetes API: it
// receives a Task in its environment, serves its Status over HTTP, and leaves the final Status as its termination
// message.
package task
