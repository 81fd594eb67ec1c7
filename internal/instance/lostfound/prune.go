// SPDX-License-Identifier: Apache-2.0

package lostfound

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
)

const (
	// retention is how long an administrator has to inspect a saved tail.
	retention = 30 * 24 * time.Hour
	// volumeShare limits the saved tails to one tenth of the volume.
	volumeShare = 10
	// tailName is the file name of a saved tail, by epoch. The files of SaveLost have other names and are never pruned,
	// because they may hold acknowledged writes.
	tailName = "%d.binlog"
)

// savedTail is a binlog tail that was saved before a rewind truncated it.
type savedTail struct {
	epoch int64
	path  string
	size  int64
	at    time.Time
}

// expired returns the tails to delete; they hold only unacknowledged transactions. Each failover can leave one as large
// as the transaction that was in flight, so together they could fill the volume. The tail of the highest epoch is kept
// regardless of age and size: it is the one most likely to be needed, and its rewind may not have finished.
func expired(all []savedTail, now time.Time, maxBytes int64) (old []savedTail) {
	newest := slices.SortedFunc(slices.Values(all), func(a, b savedTail) int { return cmp.Compare(b.epoch, a.epoch) })
	var sum int64
	for i, one := range newest {
		sum += one.size
		if i > 0 && (sum > maxBytes || now.Sub(one.at) > retention) {
			old = append(old, one)
		}
	}
	return old
}

// prune deletes the tails that are too old or that exceed 1/share of the volume. It only needs to run when a tail is
// saved, because nothing else adds one.
func prune(dir string, share int64, log logr.Logger) {
	all, err := listTails(dir)
	space, statErr := volume.Stat(dir)
	if err = errors.Join(err, statErr); err != nil {
		log.Error(err, "Failed to list saved binlog tails")
		return
	}
	for _, one := range expired(all, time.Now(), space.Size/share) {
		if err := os.Remove(one.path); err != nil {
			log.Error(err, "Failed to delete a saved binlog tail")
			continue
		}
		log.Info("Deleted an old binlog tail of unacknowledged transactions", "file", one.path, "bytes", one.size, "saved", one.at)
	}
}

func listTails(dir string) (all []savedTail, err error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("list saved tails: %w", err)
	}
	for _, file := range files {
		var epoch int64
		if _, err := fmt.Sscanf(file.Name(), tailName, &epoch); err != nil || file.Name() != fmt.Sprintf(tailName, epoch) {
			continue
		}
		info, err := file.Info()
		if err != nil {
			return nil, fmt.Errorf("stat saved tail: %w", err)
		}
		all = append(all, savedTail{epoch: epoch, path: filepath.Join(dir, file.Name()), size: info.Size(), at: info.ModTime()})
	}
	return all, nil
}
