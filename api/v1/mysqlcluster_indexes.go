// SPDX-License-Identifier: Apache-2.0

package v1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// AutopilotIndexes selects the databases whose indexes are measured on a copy. It needs spec.backup.
type AutopilotIndexes struct {
	// databases lists up to 32 database names.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self.all(d, !(d in ['mysql', 'sys', 'information_schema', 'performance_schema']))",message="databases may not name a system schema"
	// +listType=set
	// +required
	Databases []string `json:"databases,omitempty"`

	// maxBuildTime permits creating an index in mode Auto if that takes at most this long, from 1s to 5m. Replicas lag by
	// the build time. If it is unset, indexes are only recommended.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('5m')",message="maxBuildTime must be between 1s and 5m, for example 60s"
	// +optional
	MaxBuildTime *metav1.Duration `json:"maxBuildTime,omitempty"`
}

// IndexesStatus is the result of the last measurement on a copy, and the Job that is running.
type IndexesStatus struct {
	// message says what is being done or waited for.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`

	// result summarizes the last measurement, or says why it failed.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Result string `json:"result,omitempty"`

	// job is the name of the running Job.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Job string `json:"job,omitempty"`

	// creating is the name of the index that the Job creates. It is empty if the Job measures.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Creating string `json:"creating,omitempty"`

	// time is when the running Job started, or when the last one ended.
	// +optional
	Time metav1.Time `json:"time,omitzero"`

	// timeline identifies the data that was measured. A restore changes it.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Timeline string `json:"timeline,omitempty"`

	// basis is a hash of the findings that caused the measurement.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Basis string `json:"basis,omitempty"`

	// proven lists the indexes that helped on the copy, in the order in which to create them.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=5
	// +optional
	Proven []ProvenIndex `json:"proven,omitempty"`

	// drops lists the redundant and unused indexes that were made invisible on the copy.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	// +optional
	Drops []TestedDrop `json:"drops,omitempty"`
}

// ProvenIndex is an index that helped on a copy.
type ProvenIndex struct {
	// database is the name of the database.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Database string `json:"database,omitempty"`

	// table is the name of the table.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Table string `json:"table,omitempty"`

	// name is the name of the index.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Name string `json:"name,omitempty"`

	// columns are the key parts, in order.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=4
	// +kubebuilder:validation:items:MaxLength=64
	// +optional
	Columns []string `json:"columns,omitempty"`

	// lengths has the prefix length of each column, or 0 for the whole column.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=4
	// +optional
	Lengths []int32 `json:"lengths,omitempty"`

	// digest identifies the query that gains most.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Digest string `json:"digest,omitempty"`

	// rowsBefore is the number of rows that the query read without the index.
	// +optional
	RowsBefore int64 `json:"rowsBefore,omitempty"`

	// rowsAfter is the number of rows that the query read with the index.
	// +optional
	RowsAfter int64 `json:"rowsAfter,omitempty"`

	// bytes is the size of the index.
	// +optional
	Bytes int64 `json:"bytes,omitempty"`

	// buildSeconds is the time that it took to build, rounded up.
	// +optional
	BuildSeconds int64 `json:"buildSeconds,omitempty"`

	// obstacle is why the index is not created automatically, whatever the spec permits.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Obstacle string `json:"obstacle,omitempty"`
}

// TestedDrop is an index without which the queries were run on a copy.
type TestedDrop struct {
	// index is the quoted name of the index, with its database and table.
	// +kubebuilder:validation:MaxLength=256
	// +optional
	Index string `json:"index,omitempty"`

	// neededBy is the digest of a query that failed or read more rows, if any.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	NeededBy string `json:"neededBy,omitempty"`
}
