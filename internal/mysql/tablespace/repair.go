// SPDX-License-Identifier: Apache-2.0

package tablespace

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
)

// RepairTornPages replaces each torn page with its newest copy in the doublewrite files, and returns their number.
// mysqld must not be running. An interrupted repair can be repeated.
func RepairTornPages(datadir string) (repaired int, err error) {
	copies, err := findCopies(datadir)
	if err != nil {
		return 0, fmt.Errorf("read the doublewrite files: %w", err)
	}
	for _, path := range Files(datadir) {
		count, failure := repairFile(path, copies)
		if repaired += count; failure != nil {
			err = errors.Join(err, fmt.Errorf("repair torn pages: %w", failure))
		}
	}
	return repaired, err
}

// slot is the place of a page's copy in a doublewrite file.
type slot struct {
	path   string
	offset int64
	header page
}

// findCopies returns the slots of each tablespace, with the newest copies first.
func findCopies(datadir string) (map[uint32][]slot, error) {
	entries, err := os.ReadDir(datadir)
	copies := map[uint32][]slot{}
	for _, entry := range entries {
		var size, number int64
		if _, other := fmt.Sscanf(entry.Name(), "#ib_%d_%d.dblwr", &size, &number); other == nil && size > 0 {
			err = errors.Join(err, addSlots(copies, filepath.Join(datadir, entry.Name()), size))
		}
	}
	for _, slots := range copies {
		slices.SortFunc(slots, func(a, b slot) int { return cmp.Compare(b.header.lsn(), a.header.lsn()) })
	}
	return copies, err
}

func addSlots(copies map[uint32][]slot, path string, size int64) error {
	for offset := int64(0); ; offset += size {
		header, err := readPage(path, offset, headerSize)
		if header == nil {
			return err
		}
		if header.lsn() != 0 { // the slot has been used
			copies[header.space()] = append(copies[header.space()], slot{path, offset, header})
		}
	}
}

func repairFile(path string, copies map[uint32][]slot) (repaired int, err error) {
	first, err := readPage(path, 0, headerSize)
	if first == nil {
		return 0, err
	}
	for _, s := range copies[first.space()] { // after a repair the page is intact, so older copies have no effect
		done, failure := repairPage(path, formatOf(first), s)
		if err = errors.Join(err, failure); done {
			repaired++
		}
	}
	return repaired, err
}

func repairPage(path string, f format, from slot) (repaired bool, err error) {
	offset := int64(from.header.number()) * f.size
	stored, err := readPage(path, offset, f.size)
	if stored == nil {
		return false, err
	}
	copied, err := readPage(from.path, from.offset, f.size)
	if copied == nil || !f.isRepairedBy(stored, copied) {
		return false, err
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_SYNC, 0) //nolint:gosec // a file of our own datadir
	if err != nil {
		return false, err
	}
	_, err = file.WriteAt(copied, offset)
	return err == nil, errors.Join(err, file.Close())
}

// readPage returns no page and no error if the file is too short.
func readPage(path string, offset, size int64) (page, error) {
	file, err := os.Open(path) //nolint:gosec // a file of our own datadir
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // only read
	p := make(page, size)
	switch _, err := file.ReadAt(p, offset); {
	case errors.Is(err, io.EOF):
		return nil, nil
	case err != nil:
		return nil, err
	}
	return p, nil
}
