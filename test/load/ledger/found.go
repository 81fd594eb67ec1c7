// SPDX-License-Identifier: Apache-2.0

package ledger

// Row is a row found after the load: row number Part of the write ID, which has Parts rows.
type Row struct {
	ID          int64
	Part, Parts int
}

// Found summarizes the rows found after the load. Rows must be added in order of ID and Part, so that only one entry
// per write has to be stored.
type Found struct {
	complete         map[int64]bool
	torn, duplicates int
	last             Row
	parts            int // rows of the last write seen so far
}

// Add records the next row.
func (f *Found) Add(r Row) {
	if r == f.last {
		f.duplicates++
		return
	}
	if r.ID != f.last.ID {
		f.torn, f.parts = f.torn+1, 0 // counted as torn until its last row is seen
	}
	f.last, f.parts = r, f.parts+1
	if f.parts < r.Parts {
		return
	}
	f.torn--
	if f.complete == nil {
		f.complete = map[int64]bool{}
	}
	f.complete[r.ID] = true
}
