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
	// Lost is true if the situation has changed since.
	Lost bool `json:"lost,omitempty"`
}

// Limit returns a size that refuses the statement. Bytes is that of the server's buffer, which is slightly larger.
func (s Suspicion) Limit() int64 { return s.Bytes / 10 * 9 }

// Ban is the size from which statements are refused.
type Ban struct {
	Bytes int64     `json:"bytes"`
	Until time.Time `json:"until"`
}

// Limit returns the size from which statements are refused, or 0.
func (o Oversize) Limit() int64 {
	if o.Suspicion.Lost && (o.Ban.Bytes == 0 || o.Suspicion.Limit() < o.Ban.Bytes) {
		return o.Suspicion.Limit()
	}
	return o.Ban.Bytes
}

// ReadOversize returns the record, which is zero if there is none.
func ReadOversize(p layout.Paths) Oversize {
	o, _ := readRecord[Oversize](p.Oversize())
	return o
}

// Write stores the record.
func (o Oversize) Write(p layout.Paths) error { return writeRecord(p.Oversize(), o) }
