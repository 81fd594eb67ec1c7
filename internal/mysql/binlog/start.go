// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"cmp"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// mysqld relies on the header of a file to list all earlier transactions. It lacks a commit without an XID, such as
// XA COMMIT, that waited for its acknowledgement during the rotation. This file makes up for that.

// header is the beginning of a file.
type header struct {
	previous gtid.Set
	// first is the first transaction, or empty.
	first gtid.Set
}

func readHeader(path string) (header, error) {
	f := fileScan{found: newCollector(), substantial: newCollector(), headerOnly: true}
	if err := f.scan(path); err != nil || !f.current.open {
		return header{previous: f.previous}, err
	}
	var first GTIDs
	first.Add(GTID{UUID: f.current.id.uuid, Tag: f.current.id.tag, Number: f.current.id.number})
	return header{previous: f.previous, first: first.Set()}, nil
}

// FilesAfter is Files without the oldest ones, of which a set has every transaction. isEarlier is true if mysqld would
// begin a dump at a later file.
func FilesAfter(index string, set gtid.Set) (paths []string, isEarlier bool, err error) {
	paths, err = Files(index)
	read := func(path string) header {
		h, failed := readHeader(path)
		err = cmp.Or(err, failed)
		return h
	}
	chosen, _ := slices.BinarySearchFunc(paths, set, func(path string, set gtid.Set) int {
		return map[bool]int{true: -1, false: 1}[set.Contains(read(path).previous)]
	})
	chosen--
	for start := chosen; start >= 0; start-- {
		if first := read(paths[start]).first; start == 0 || !first.IsEmpty() && (start < chosen || set.Contains(first)) {
			return paths[start:], start < chosen, err
		}
	}
	return paths, false, err
}

// BeforeFirst returns the transactions that precede the oldest one in the files, and have its UUID. gtid_purged can
// lack the last of them.
func BeforeFirst(index string) (gtid.Set, error) {
	paths, err := Files(index)
	for i := 0; err == nil && i < len(paths); i++ {
		var h header
		h, err = readHeader(paths[i])
		for first := range h.first.Intervals() {
			first.First = 1
			return gtid.FromIntervals([]gtid.Interval{first}).Subtract(h.first), nil
		}
	}
	return gtid.Set{}, err
}
