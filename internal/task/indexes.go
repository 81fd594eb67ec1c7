// SPDX-License-Identifier: Apache-2.0

package task

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/index"
)

const (
	// KindIndexProof restores into the work directory, and measures indexes there with the cluster's queries.
	KindIndexProof Kind = "index-proof"
	// KindIndexCreate creates one index in the cluster, and makes it invisible unless it helps. It has no store.
	KindIndexCreate Kind = "index-create"
)

// StageBuilding is the stage of KindIndexCreate from its first change to the cluster.
const StageBuilding = "Building"

// Indexes describes the work on indexes.
type Indexes struct {
	// ReadReplicas run queries too.
	ReadReplicas []Instance `json:"readReplicas,omitempty"`

	// Databases and Drops are for KindIndexProof. Drops are the quoted names of indexes that seem unnecessary.
	Databases []string `json:"databases,omitempty"`
	Drops     []string `json:"drops,omitempty"`

	// The other fields are for KindIndexCreate. The queries are observed for Period before and after the build.
	Create       *index.Proven `json:"create,omitempty"`
	MaxBuildTime time.Duration `json:"maxBuildTime,omitempty"`
	Period       time.Duration `json:"period,omitempty"`
	// NotAfter is the latest start of the build, unless it is zero.
	NotAfter time.Time `json:"notAfter,omitzero"`
	// RoomBytes is how much the fullest volume may grow.
	RoomBytes int64 `json:"roomBytes,omitempty"`
	// PasswordFile holds the password of naming.AccountLoader.
	PasswordFile string `json:"passwordFile,omitempty"`
}

// The outcomes of KindIndexCreate, which are results of the autopilot in the API.
const (
	IndexKept         = "Kept"
	IndexReverted     = "Reverted"
	IndexInconclusive = "Inconclusive"
)

// IndexesResult has no text of any query.
type IndexesResult struct {
	Message string         `json:"message"`
	Outcome string         `json:"outcome,omitempty"`
	Proven  []index.Proven `json:"proven,omitempty"`
	Drops   []index.Drop   `json:"drops,omitempty"`
}
