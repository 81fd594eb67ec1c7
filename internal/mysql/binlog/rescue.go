// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Rescue saves the lost transactions of a data directory that is about to be replaced. index is its binlog or
// relay-log index. For each file that has some of them, it writes a standalone binlog with only those transactions,
// readable by mysqlbinlog and named with prefix. Later transactions of the same server_uuid are saved too, because
// writes may have continued since the set was computed. A file that cannot be read or copied is moved instead, which
// needs no space. Rescue is idempotent.
func Rescue(index string, lost gtid.Set, prefix string) (saved []string, err error) {
	// The index may name a file that an earlier attempt has moved.
	files, err := filepath.Glob(strings.TrimSuffix(index, "index") + "[0-9]*")
	if err != nil {
		return nil, fmt.Errorf("find files to save: %w", err)
	}
	// By number: after binlog.999999 comes binlog.1000000.
	slices.SortFunc(files, func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) })
	without := 0 // consecutive files whose Previous_gtids has none of the transactions
	for _, path := range slices.Backward(files) {
		to := prefix + filepath.Base(path)
		some, more, err := rescueFile(path, to, lost)
		if err != nil {
			some, more, err = true, true, os.Rename(path, to)
		}
		if err != nil {
			return nil, fmt.Errorf("save binlog file: %w", err)
		}
		if some {
			saved = append(saved, to)
		}
		// If the binlog is rotated while a commit without an XID waits, that commit is in the older file but not in the
		// newer file's Previous_gtids.
		if without++; more {
			without = 0
		} else if without == 2 {
			break
		}
	}
	return saved, nil
}

// rescueFile reports whether the file had some of the transactions, and whether older files may have more.
func rescueFile(path, to string, lost gtid.Set) (some, more bool, err error) {
	var parts []part
	var format part
	f := fileScan{found: newCollector(), substantial: newCollector()}
	f.ended = func(t tx) {
		if low := lost.Lowest(uuidText(t.id.uuid), t.id.tag); low == 0 || t.id.number < low {
			return
		}
		// After its own format description, a relay log has one from the source for each connection. mysqlbinlog needs it to
		// read row events.
		if f.format != format && f.format.from >= f.header {
			format = f.format
			parts = append(parts, format)
		}
		if last := len(parts) - 1; last >= 0 && parts[last].to == t.at {
			parts[last].to = f.next
			return
		}
		parts = append(parts, part{t.at, f.next})
	}
	if err := f.scan(path); err != nil {
		return false, true, err
	}
	more = f.header == 0 || !f.previous.Intersect(lost).IsEmpty()
	if len(parts) == 0 {
		return false, more, nil
	}
	return true, more, copyParts(path, to, append([]part{{0, f.header}}, parts...)...)
}
