// SPDX-License-Identifier: Apache-2.0

package task

// StoreFailure is the error of a request to a store.
type StoreFailure struct {
	// Cause is one of a few short texts, such as "connection refused", and so can be a label of a metric.
	Cause string `json:"cause"`
	Error string `json:"error"`
}

// Volume is the state of the file system that holds a store.
type Volume struct {
	// Path is the storage path.
	Path      string `json:"path"`
	Bytes     int64  `json:"bytes"`
	FreeBytes int64  `json:"freeBytes"`
	// Inodes is zero if the file system has no fixed number of them.
	Inodes     int64 `json:"inodes,omitempty"`
	FreeInodes int64 `json:"freeInodes,omitempty"`
}
