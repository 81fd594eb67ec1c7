// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

func TestRewriteFollowsTheOwnedKeys(t *testing.T) {
	content, err := os.ReadFile("../../api/v1/mysqlcluster_mysql.go")
	if err != nil {
		t.Fatal(err)
	}
	source := string(content)
	changed, err := rewrite(source, []mycnf.OwnedKey{{Name: "a"}, {Name: "b_", Prefix: true}, {Name: "c"}},
		map[string][]string{"c": {"1"}, "b_x": {"1"}})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`rule="!['a'].exists(k, k in self) && !['b_x', 'c'].exists(k, k in self && !(self[k] in ['1']))"`,
		`rule="self.all(k, !['b_'].exists(p, k.startsWith(p)) || k in ['b_x'])"`,
	} {
		if !strings.Contains(changed, want) {
			t.Errorf("the result does not contain %s", want)
		}
	}
	if restored, err := rewrite(changed, mycnf.OwnedKeys(), mycnf.OwnValues()); err != nil || restored != source {
		t.Errorf("the markers in api/v1 are out of date; run make manifests (error: %v)", err)
	}
}

func TestRewriteFailsWithoutMarkers(t *testing.T) {
	if _, err := rewrite("package v1\n", mycnf.OwnedKeys(), mycnf.OwnValues()); err == nil {
		t.Error("rewrite() accepted a file without markers")
	}
}
