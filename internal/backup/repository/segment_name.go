// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"errors"
	"fmt"
	"hash/crc32"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
)

// digestLength is the number of hexadecimal digits of the object's SHA-256 in its key.
const digestLength = 32

// segmentName is the key of a segment: binlogs/RUN/SEQUENCE-LAST-DIGEST.zst[.age], or for a merged one
// binlogs/RUN/SEQUENCE-THROUGH-LAST-CHECK-DIGEST.zst[.age]. A merged segment thus sorts before those that it covers.
type segmentName struct {
	plan.Segment

	run           string
	check, digest string
}

// String returns the key without its suffix.
func (n segmentName) String() string {
	name := fmt.Sprintf("%010d-%d-%s", n.Sequence, n.Last.UnixMicro(), n.digest)
	if n.Merged() {
		name = fmt.Sprintf("%010d-%010d-%d-%s-%s", n.Sequence, n.Through, n.Last.UnixMicro(), n.check, n.digest)
	}
	return path.Join(dirBinlogs, n.run, name)
}

func parseSegment(key string) (segmentName, bool) {
	const plainFields, mergedFields = 3, 5
	base, _, _ := strings.Cut(path.Base(key), ".")
	fields := strings.Split(base, "-")
	name := segmentName{Key: key, digest: fields[len(fields)-1]}
	var errSequence, errThrough error
	if len(fields) == mergedFields {
		name.check = fields[3]
		name.Through, errThrough = strconv.ParseInt(fields[1], 10, 64)
		fields = []string{fields[0], fields[2], fields[4]}
	}
	if len(fields) != plainFields || len(name.digest) != digestLength {
		return segmentName{}, false
	}
	name.Sequence, errSequence = strconv.ParseInt(fields[0], 10, 64)
	last, errLast := strconv.ParseInt(fields[1], 10, 64)
	name.Last = time.UnixMicro(last).UTC()
	return name, errors.Join(errSequence, errThrough, errLast) == nil
}

func headerCheck(text []byte) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE(text)) }
