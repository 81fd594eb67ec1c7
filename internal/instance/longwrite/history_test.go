// SPDX-License-Identifier: Apache-2.0

package longwrite

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

func TestHistoryKeepsLongStatementDespiteLaterShortOne(t *testing.T) {
	var h history
	for _, step := range []struct {
		at, oldest int64
		executed   string
		want       *wire.LongWrite
	}{
		{1, 0, "", nil},
		{30, 29, "", &wire.LongWrite{RunningMilliseconds: 29000}},
		{31, 2, "a", &wire.LongWrite{RunningMilliseconds: 2000, EndedMilliseconds: 30000, Executed: "a"}},
		{32, 0, "b", &wire.LongWrite{EndedMilliseconds: 30000, Executed: "a"}},
		{92, 0, "", nil},
	} {
		if got := h.observe(time.Unix(step.at, 0), time.Duration(step.oldest)*time.Second, step.executed); !proto.Equal(got, step.want) {
			t.Errorf("at %d s: report = %v, want %v", step.at, got, step.want)
		}
	}
}
