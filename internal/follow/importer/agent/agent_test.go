// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"errors"
	"strings"
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/verification"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

func TestAnotherHistoryDiscardsTheVerification(t *testing.T) {
	for _, now := range []streamState{{sourceUUID: "b"}, {sourceUUID: "a", divergences: 1}} {
		v := &verifier{results: verification.New(&mysqlv1.ImportVerification{SourceUUID: "a", Compared: 1, Position: "binlog.1:4"})}
		if v.accept(control.Request{}, streamState{sourceUUID: "a"}); v.results.State().Compared != 1 {
			t.Error("the results are lost without a cause")
		}
		if v.accept(control.Request{}, now); v.results.State().Compared != 0 {
			t.Errorf("the results survive %+v", now)
		}
	}
}

func TestOnlyARecurringApplierErrorIsLasting(t *testing.T) {
	numbering := feed.Numbering{UUID: "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa"}
	killed, refused := [][]string{{"killed", "", "1317"}}, [][]string{{"waited", "", "3030"}, {"refused", numbering.UUID + ":4", "1064"}}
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

func TestARepairIsNotTakenForAClientsWrite(t *testing.T) {
	const rest = "-aaaa-aaaa-aaaa-aaaaaaaaaaaa:1"
	applied, err := gtid.Parse("feedfeed" + rest + ",11111111" + rest)
	if got := (&stream{Feed: &feed.Feed{}, applied: applied}).committedLocally(); err != nil || got.String() != "11111111"+rest {
		t.Errorf("the instances have committed %s (%v)", got, err)
	}
}
