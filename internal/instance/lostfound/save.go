// SPDX-License-Identifier: Apache-2.0

package lostfound

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"

	"github.com/go-logr/logr"
	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const dirMode = 0o750

// SaveLost saves the errant transactions of a data directory that a clone is about to replace. It reads the relay logs
// as well as the binlogs, because transactions that were received but not applied exist only there.
func SaveLost(p layout.Paths, lost marker.Lost, log logr.Logger) error {
	set, err := gtid.Parse(lost.GTID)
	if err != nil {
		return fmt.Errorf("parse the discarded GTID set: %w", err)
	}
	dir := p.LostAndFound()
	if err := os.MkdirAll(dir, dirMode); err != nil {
		return fmt.Errorf("create directory: %w", err)
	}
	var saved []string
	for _, index := range []string{p.BinlogIndex(), p.RelayIndex()} {
		files, err := binlog.Rescue(index, set, filepath.Join(dir, lost.Name+"-"))
		if err != nil {
			return err
		}
		saved = append(saved, files...)
	}
	if err := mysqld.SyncVolume(dir); err != nil {
		return err
	}
	if len(saved) > 0 { // the instance may hold none of the discarded transactions
		log.Info("Saved errant transactions before the re-clone", "gtid", lost.GTID, "files", saved)
	}
	return nil
}

// SaveTail durably saves the binlog tail that a rewind in the given epoch is about to truncate, and prunes older tails.
func SaveTail(p layout.Paths, tail binlog.Tail, epoch int64, log logr.Logger) error {
	dir := p.LostAndFound()
	if err := os.MkdirAll(dir, dirMode); err != nil {
		return fmt.Errorf("create directory: %w", err)
	}
	if err := tail.Save(filepath.Join(dir, fmt.Sprintf(tailName, epoch))); err != nil {
		if errors.Is(err, unix.ENOSPC) {
			prune(dir, math.MaxInt64, log) // free space for the next attempt
		}
		return err
	}
	if err := errors.Join(marker.SyncDir(dir), marker.SyncDir(filepath.Dir(dir))); err != nil {
		return err
	}
	prune(dir, volumeShare, log)
	return nil
}
