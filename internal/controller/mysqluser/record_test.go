// SPDX-License-Identifier: Apache-2.0

package mysqluser

import (
	"errors"
	"strings"
	"testing"
)

func TestFullRecordForgetsOnlyDeletionsThatWereCarriedOut(t *testing.T) {
	large := func(name, timeline string) deletion {
		return deletion{Name: name, Host: strings.Repeat("x", maxRecord/4), Timeline: timeline}
	}
	list := deletions{large("pending", ""), large("oldest", "a"), large("newer", "a"), large("newest", "")}
	text, err := list.encode()
	if err != nil || strings.Contains(text, "oldest") || strings.Count(text, `"name"`) != 3 {
		t.Errorf("encode() keeps %d deletions, or the oldest: %v", strings.Count(text, `"name"`), err)
	}
	if _, err := append(list, large("third", ""), large("fourth", "")).encode(); !errors.Is(err, errRecordFull) {
		t.Errorf("encode() of too many pending deletions: %v", err)
	}
}
