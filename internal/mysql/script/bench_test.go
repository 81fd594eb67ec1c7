// SPDX-License-Identifier: Apache-2.0

package script

import (
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/innodb"
	"github.com/keelson-dev/mysql-operator/internal/mysql/sqlinput"
)

func benchmarkDump(b *testing.B) string {
	b.Helper()
	const row = `(1234567,'O\'Brien','2026-01-02 03:04:05',19.99,NULL,0x0123456789ABCDEF,'a text of the length that a short remark has')`
	dump := strings.Repeat("-- Table t\nCREATE TABLE `t` (\n  `id` int NOT NULL\n) ENGINE=MyISAM;\n"+
		"INSERT INTO `t` VALUES "+strings.Repeat(row+",", 8000)+row+";\n"+strings.Repeat("INSERT INTO `t` VALUES "+row+";\n", 1000), 4)
	b.SetBytes(int64(len(dump)))
	return dump
}

func BenchmarkConvert(b *testing.B) {
	dump := benchmarkDump(b)
	for b.Loop() {
		if _, err := io.Copy(io.Discard, innodb.NewConverter(strings.NewReader(dump), "")); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkConvertAndSplit(b *testing.B) {
	dump := benchmarkDump(b)
	for b.Loop() {
		s := newScanner(innodb.NewConverter(sqlinput.NewReader(strings.NewReader(dump), sqlinput.Session{}), ""))
		var err error
		for err == nil {
			_, err = s.next()
		}
		if !errors.Is(err, io.EOF) {
			b.Fatal(err)
		}
	}
}
