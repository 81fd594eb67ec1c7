// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"strconv"
	"testing"
	"time"
)

func TestProgressOfALongStageStaysCalm(t *testing.T) {
	var line progressLine
	var lines int
	for second := 0; second < 3600; second += 2 {
		if line.replace(operationState{stage: "Uploading", message: strconv.Itoa(second)}, now.Add(time.Duration(second)*time.Second)) {
			lines++
		}
	}
	if lines < 12 || lines > 60 {
		t.Errorf("an hour of progress took %d lines", lines)
	}
	if !line.replace(operationState{stage: "Pruning", message: "Pruning"}, line.printed) {
		t.Error("a new stage was not printed at once")
	}
}
