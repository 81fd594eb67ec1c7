// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"fmt"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
)

func TestCheckVersionRefusesMariaDBAndOldServers(t *testing.T) {
	for version, supported := range map[string]bool{
		"5.7.20-log": true, "8.0.33": true, "26.7.0": true,
		"5.6.51": false, "5.5.5-10.11.6-MariaDB-0+deb12u1": false, "11.4.2-MariaDB": false, "": false,
	} {
		err := checkVersion(version)
		if (err == nil) != supported || err != nil && classify(err).State != SourceUnsupported {
			t.Errorf("%q gave %v", version, err)
		}
	}
}

func TestNewRefusesIncompleteNumbering(t *testing.T) {
	source := Source{Host: "127.0.0.1", Port: 1, UUID: otherUUID}
	start := []Checkpoint{{Position: binlog.Position{File: "b.000001", Offset: 4}}}
	for name, config := range map[string]Config{
		"no server_uuid": {Source: Source{Host: "127.0.0.1", Port: 1}, Numbering: &Numbering{importUUID, start}},
		"a short UUID":   {Source: source, Numbering: &Numbering{"1111", start}},
		"no checkpoint":  {Source: source, Numbering: &Numbering{importUUID, nil}},
		"no position":    {Source: source, Numbering: &Numbering{importUUID, []Checkpoint{{}}}},
	} {
		if _, err := New(config); err == nil {
			t.Errorf("a configuration with %s was accepted", name)
		}
	}
}

func TestCheckpointsCoverEveryRemainingFile(t *testing.T) {
	const fileCount, perFile = 20, 300
	at := func(file, n int64) Checkpoint {
		position := binlog.Position{File: fmt.Sprintf("b.%06d", 999_990+file), Offset: 4 + n<<20}
		return Checkpoint{Position: position, Number: file*perFile + n}
	}
	list := checkpoints{at(0, 0)}
	var files []binlog.Position
	for file := range int64(fileCount) {
		for n := range int64(perFile + 1) {
			var err error
			list, err = list.add(at(file, n))
			must(t, err)
		}
		files = append(files, list.newest().Position)
	}
	if len(list) > fileCount+recentCheckpoints {
		t.Errorf("%d files have %d checkpoints", fileCount, len(list))
	}
	for file := range int64(fileCount) {
		left := files[file:]
		if got, err := list.withoutPurged(left).resume(file*perFile, left); err != nil || got != at(file, 0) {
			t.Errorf("file %d resumes at %v (%v)", file, got, err)
		}
		if _, err := list.resume(file*perFile-1, left); err == nil || classify(err).State != BinlogsPurged {
			t.Errorf("a follower before file %d gave %v", file, err)
		}
	}
	miscounted := at(3, 0)
	miscounted.Number++
	if _, err := list.add(miscounted); err == nil {
		t.Error("another number for a known position was accepted")
	}
}
