// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"errors"
	"strings"
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
)

func TestRenamingATableThatDiffersDoesNotVerifyIt(t *testing.T) {
	state, all := &mysqlv1.ImportVerification{}, []check.Table{{Database: "d", Name: "b"}, {Database: "d", Name: "c"}}
	record(state, all[0].String(), "differs")
	record(state, all[1].String(), "")
	if left, _ := planPass(state, all); len(left) != 1 || left[0] != all[0] {
		t.Errorf("the tables to compare again are %v", left)
	}
	all[0].Name = "a"
	left, _ := planPass(state, all)
	if complete(state, time.Time{}); len(left) != 2 || state.CompletionTime != nil {
		t.Errorf("after the rename, %v are left in %+v", left, state)
	}
}

func TestAnotherHistoryDiscardsTheVerification(t *testing.T) {
	for _, now := range []streamState{{sourceUUID: "b"}, {sourceUUID: "a", divergences: 1}} {
		v := newVerifier(nil, &mysqlv1.ImportVerification{SourceUUID: "a", Compared: 1})
		if v.restartFor("", now); v.state.Compared != 0 {
			t.Errorf("the results survive %+v", now)
		}
	}
}

func TestRenamingAnUnreadTableDoesNotVerifyIt(t *testing.T) {
	all := []check.Table{{Name: "archived"}, {Name: "customers"}}
	if left, _ := planPass(&mysqlv1.ImportVerification{Tables: 2, Compared: 1, LastTable: all[1].String()}, all); len(left) != 2 {
		t.Errorf("only %v are compared", left)
	}
}

func TestOnlyARecurringApplierErrorIsLasting(t *testing.T) {
	numbering := feed.Numbering{UUID: "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa"}
	killed, refused := [][]string{{"killed", ""}}, [][]string{{"refused", numbering.UUID + ":4"}}
	var f feed.ApplierFailure
	for _, c := range []struct {
		second, current int64
		rows            [][]string
		applied         int64
		want            string
	}{
		{1, 0, killed, 1, "restarted"},
		{100, 0, nil, 1, "restarted"}, // a long transaction is repeated
		{101, 0, nil, 2, ""},
		{102, 102, killed, 2, "restarted"},
		{103, 103, nil, 2, ""}, // the source is idle
		{110, 103, refused, 2, "restarted"},
		{120, 103, nil, 3, "restarted"},
		{140, 103, refused, 3, "refused"},
		{141, 103, nil, 3, "refused"},
		{142, 103, nil, 4, ""},
	} {
		f.ForgetIfPassed(numbering.UpTo(c.applied), time.Unix(c.current, 0))
		f.Record(c.rows, numbering.UpTo(c.applied), time.Unix(c.second, 0))
		got := applierProblem(f)
		if got == nil != (c.want == "") || got != nil && !strings.HasSuffix(got.Error(), c.want) ||
			errors.As(got, &lastingError{}) != (c.want == "refused") {
			t.Errorf("%+v: the problem is %#v", c, got)
		}
	}
}
