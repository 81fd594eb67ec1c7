// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
)

// Oversize is what package oversize knows of statements that get mysqld OOM-killed. It outlives the container.
type Oversize struct {
	Suspicion Suspicion `json:"suspicion,omitzero"`
	Ban       Ban       `json:"ban,omitzero"`
}

// Suspicion is the size of a statement that is still running, here or on the primary.
type Suspicion struct {
	Bytes int64 `json:"bytes"`
	// Situation identifies the mysqld process and its source at that time.
	Situation string    `json:"situation"`
	Until     time.Time `json:"until"`
}

// Ban is the size from which statements are refused.
type Ban struct {
	Bytes int64     `json:"bytes"`
	Until time.Time `json:"until"`
}

// ReadOversize returns the record, which is zero if there is none.
func ReadOversize(p layout.Paths) Oversize {
	o, _ := readRecord[Oversize](p.Oversize())
	return o
}

// Write stores the record.
func (o Oversize) Write(p layout.Paths) error { return writeRecord(p.Oversize(), o) }
