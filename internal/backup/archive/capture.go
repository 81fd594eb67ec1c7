// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

const captureBuffer = 256 << 10

// Capture writes one binlog file with exactly the transactions of primary.Executed that are not in from. After an
// error, the caller must discard what was written.
func Capture(ctx context.Context, c *source.Client, primary source.Primary, from gtid.Set, to io.Writer) error {
	if err := checkCapture(primary, from); err != nil {
		return err
	}
	out := bufio.NewWriterSize(to, captureBuffer)
	request := dumpRequest{client: c, instance: primary.Instance, exclude: from, mode: dumpToEnd}
	err := dump(ctx, request, func(stream *binlog.Stream) error {
		return copySet(stream, primary.Executed.Subtract(from), out)
	})
	if _, refused := errors.AsType[protocol.ServerError](err); refused {
		// The binlogs may have been purged since the caller read the primary's sets.
		if now, errNow := c.OpenPrimary(ctx); errNow == nil {
			return errors.Join(checkCapture(now, from), err)
		}
	}
	if err != nil {
		return err
	}
	return out.Flush()
}

func checkCapture(primary source.Primary, from gtid.Set) error {
	if unknown := from.Subtract(primary.Executed); !unknown.IsEmpty() {
		return task.Permanent(fmt.Errorf("the previous backup has transactions that the primary %s lacks (%s); "+
			"take a full backup", primary.Instance.Name, unknown))
	}
	if purged := primary.Purged.Subtract(from); !purged.IsEmpty() {
		return task.Permanent(fmt.Errorf("the primary %s has purged binlogs that were written after the previous "+
			"backup (%s); take a full backup", primary.Instance.Name, purged))
	}
	return nil
}

// copySet copies the wanted transactions, and fails if the stream ends before all of them.
func copySet(stream *binlog.Stream, wanted gtid.Set, to *bufio.Writer) error {
	// A bufio.Writer keeps its first error, so CopyBody or Flush reports those that are ignored here.
	_, _ = to.Write(stream.Format().FileHeader())
	selected, copied := binlog.NewGTIDs(wanted), &binlog.GTIDs{}
	formatChanged := false
	for left := wanted.Count(); left > 0; {
		tx, err := stream.Next()
		if errors.Is(err, io.EOF) {
			return task.Permanent(fmt.Errorf("the transactions %s are missing; take a full backup",
				wanted.Subtract(copied.Set())))
		}
		if err != nil {
			return err
		}
		formatChanged = formatChanged || tx.NewFile
		if !selected.Contains(tx.GTID) || !copied.Add(tx.GTID) {
			continue
		}
		if formatChanged {
			// It marks where the logical clock restarts.
			_, _ = to.Write(stream.Format())
		}
		_, _ = to.Write(tx.Event)
		if err := stream.CopyBody(to); err != nil {
			return err
		}
		formatChanged, left = false, left-1
	}
	return nil
}
