// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"time"
)

// Stage says where a record comes from.
type Stage string

const (
	// StageRequested is a request that reached the admission webhook. The API server may still reject it.
	StageRequested Stage = "Requested"
	// StageStored is a change that the API server has stored.
	StageStored Stage = "Stored"
	// StageAutomatic is an action of the operator.
	StageAutomatic Stage = "Automatic"
)

// Operations of the stages Requested and Stored. They are spelled as in an admission request.
const (
	OperationCreate = "CREATE"
	OperationUpdate = "UPDATE"
	OperationDelete = "DELETE"
)

// Record is one audit record, as it is logged and indexed.
type Record struct {
	Time time.Time `json:"@timestamp"`
	// ID is the same whenever the same fact is recorded, so that the sink stores it once.
	ID    string `json:"id"`
	Stage Stage  `json:"stage"`
	// Operation is CREATE, UPDATE, DELETE or the name of an Action.
	Operation   string `json:"operation"`
	Kind        string `json:"kind"`
	Subresource string `json:"subresource,omitempty"`
	Namespace   string `json:"namespace"`
	Name        string `json:"name"`
	UID         string `json:"uid,omitempty"`
	Generation  int64  `json:"generation,omitempty"`
	// Cluster is the MySQLCluster that the object is or refers to.
	Cluster string   `json:"cluster,omitempty"`
	User    string   `json:"user,omitempty"`
	Groups  []string `json:"groups,omitempty"`
	Old     Values   `json:"old,omitzero"`
	New     Values   `json:"new,omitzero"`
	// Changed lists the paths of the changed fields. Their values are omitted, because they may be confidential.
	Changed []string `json:"changed,omitempty"`

	Instance string `json:"instance,omitempty"`
	From     string `json:"from,omitempty"`
	To       string `json:"to,omitempty"`
	Reason   string `json:"reason,omitempty"`
}

// Values are the fields of a spec that a record shows.
type Values struct {
	Replicas     *int64 `json:"replicas,omitempty"`
	ReadReplicas *int64 `json:"readReplicas,omitempty"`
	Version      string `json:"version,omitempty"`
	Image        string `json:"image,omitempty"`
}

// Action is something that the operator did to a cluster without being asked. No field may hold a secret or a SQL
// literal.
type Action struct {
	// Name says what was done, in UpperCamelCase, such as Failover or QueryKilled.
	Name string
	// Key distinguishes this action from others of the same name on the same cluster. Derive it from stored state, such
	// as an epoch or a start time, so that the sink stores one record even if a restarted operator records it again. If
	// it is empty, every call makes a new record.
	Key string
	// Instance is set if the action affects one instance.
	Instance string
	// From and To are the values before and after, if the action changes one.
	From, To string
	// Reason explains the action to the user.
	Reason string
}

// ID returns the record ID for the parts that identify a fact.
func ID(parts ...string) string {
	const size = 16
	sum := sha256.Sum256([]byte(strings.Join(parts, "\x00")))
	return hex.EncodeToString(sum[:size])
}
