// SPDX-License-Identifier: Apache-2.0

package v1

// InitialSQL names the SQL files that fill an empty database once. The files are the keys that end in .sql or .sql.gz.
// Those of the ConfigMap and the Secret run together, in the lexical order of their names.
//
// +kubebuilder:validation:XValidation:rule="has(self.configMapRef) || has(self.secretRef)",message="set configMapRef, secretRef or both"
type InitialSQL struct {
	// configMapRef names a ConfigMap with files, in the namespace of this object.
	// +optional
	ConfigMapRef *ObjectReference `json:"configMapRef,omitzero"`

	// secretRef names a Secret with files, in the namespace of this object.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Secret with SQL files",order=20
	SecretRef *ObjectReference `json:"secretRef,omitzero"`

	// attempt requests another run after a failure. Raise it, and all files run again once the database is empty. The
	// default is 1.
	// +kubebuilder:validation:Minimum=1
	// +optional
	Attempt int32 `json:"attempt,omitempty"`
}

// ConditionInitialSQLApplied is present on a MySQLCluster or MySQLDatabase with spec.initialSQL. The object is not
// Ready until this condition is True.
//   - True: nothing is left to run. Reason InitialSQLCompleted or InitialSQLSkipped.
//   - False: reason InitialSQLPending, InitialSQLRunning, InitialSQLSourceInvalid or InitialSQLFailed.
const ConditionInitialSQLApplied ConditionType = "InitialSQLApplied"

// Reasons of the condition InitialSQLApplied. Ready repeats them while that condition is False.
const (
	// ReasonInitialSQLPending means that the initial SQL waits for the primary, or for that of other databases.
	ReasonInitialSQLPending Reason = "InitialSQLPending"
	// ReasonInitialSQLRunning means that the primary is running the initial SQL.
	ReasonInitialSQLRunning Reason = "InitialSQLRunning"
	// ReasonInitialSQLCompleted means that all files of the initial SQL have run.
	ReasonInitialSQLCompleted Reason = "InitialSQLCompleted"
	// ReasonInitialSQLSkipped means that the initial SQL does not run, because it did not find an empty database.
	ReasonInitialSQLSkipped Reason = "InitialSQLSkipped"
	// ReasonInitialSQLSourceInvalid means that the ConfigMap or Secret of spec.initialSQL does not exist, has no SQL
	// file, or has a file that cannot run. Correct it; the operator retries.
	ReasonInitialSQLSourceInvalid Reason = "InitialSQLSourceInvalid"
	// ReasonInitialSQLFailed means that the initial SQL failed or was interrupted. To retry, empty the database and raise
	// spec.initialSQL.attempt. To keep the database as it is, remove spec.initialSQL.
	ReasonInitialSQLFailed Reason = "InitialSQLFailed"
)
