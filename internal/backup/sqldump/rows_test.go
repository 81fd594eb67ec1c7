// SPDX-License-Identifier: Apache-2.0

package sqldump

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func TestAdaptHalvesLargeValuesAndKeepsTheirBytes(t *testing.T) {
	value := make([]byte, 4<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(value)
	lookalike := ",0x" + strings.Repeat("AB", longHex)
	const table = "`it's\\`"
	dump := fmt.Sprintf("/*!40000 ALTER TABLE %[1]s DISABLE KEYS */;\n"+
		"INSERT INTO %[1]s VALUES (1,'\\'%[2]s\\\\',0x%[3]X),(2,'',0x00FF);\nINSERT INTO %[1]s VALUES (3,'',0x%[4]X);\n"+
		"/*!40000 ALTER TABLE %[1]s ENABLE KEYS */;\n", table, lookalike, value, value[1:])
	var adapted strings.Builder
	if err := Adapt(strings.NewReader(dump), &adapted, func(string) {}); err != nil || adapted.Len() > len(dump)*55/100 {
		t.Fatalf("%d of %d bytes are left: %v", adapted.Len(), len(dump), err)
	}
	server := mysqld.StartBare(t)
	got, err := server.Client(t, "CREATE DATABASE d; USE d;\nCREATE TABLE "+table+" (id INT PRIMARY KEY, a LONGTEXT, b LONGBLOB);\n"+
		adapted.String()+"SELECT SHA2(a, 256), SHA2(b, 256) FROM "+table,
		"--socket="+server.Socket, "--user=root", "--binary-mode", "--default-character-set=utf8mb4")
	if err != nil {
		t.Fatalf("%v: %.300q", err, got)
	}
	for i, want := range [][]byte{[]byte("'" + lookalike + `\`), value, {0, 0xff}, value[1:]} {
		if !strings.Contains(got, fmt.Sprintf("%x", sha256.Sum256(want))) {
			t.Errorf("value %d has changed", i)
		}
	}
}

func TestAdaptKeepsLiteralsInRoutines(t *testing.T) {
	dump := "CREATE PROCEDURE p()\nINSERT INTO `t` VALUES (0x" + strings.Repeat("AB", longHex) + ") ;;\n"
	var adapted strings.Builder
	if err := Adapt(strings.NewReader(dump), &adapted, func(string) {}); err != nil || adapted.String() != dump {
		t.Errorf("the routine has changed: %v", err)
	}
}
