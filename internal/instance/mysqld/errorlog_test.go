// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/errorlog"
)

// InnoDB logs a long semaphore wait about every 30 seconds, but does not log its end.
func TestSemaphoreWaitLastsWhileWarningRepeats(t *testing.T) {
	const line = "2026-12-17T09:00:00.000000Z 0 [Warning] [MY-012985] [InnoDB] A long semaphore wait:"
	start := time.Now()
	for name, c := range map[string]struct {
		logged []time.Duration // after start
		asked  time.Duration
		lasts  time.Duration
		is     bool
	}{
		"never logged":           {nil, time.Minute, 0, false},
		"logged just now":        {[]time.Duration{0}, time.Second, 0, true},
		"logged once, recently":  {[]time.Duration{0}, 40 * time.Second, 0, true},
		"logged once, long ago":  {[]time.Duration{0}, time.Minute, 0, false},
		"repeated":               {[]time.Duration{0, 31 * time.Second}, 40 * time.Second, 31 * time.Second, true},
		"over":                   {[]time.Duration{0, 31 * time.Second}, 2 * time.Minute, 0, false},
		"a separate, later wait": {[]time.Duration{0, 31 * time.Second, time.Hour}, time.Hour + time.Second, 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			var l errorLog
			for _, after := range c.logged {
				l.add(errorlog.Parse(line), start.Add(after))
			}
			if lasts, is := l.semaphoreWait(start.Add(c.asked)); lasts != c.lasts || is != c.is {
				t.Errorf("semaphoreWait() = %s, %v, want %s, %v", lasts, is, c.lasts, c.is)
			}
		})
	}
}

// The last error of a failing server is "Aborting"; the cause is in the error before it.
func TestLastErrorSkipsAborting(t *testing.T) {
	var l errorLog
	for _, e := range []errorlog.Line{
		{Priority: "Error", Code: "MY-010326", Message: "no space left"},
		{Priority: "Warning", Code: "MY-010000", Message: "unrelated warning"},
		{Priority: "Error", Code: codeAborting, Message: "Aborting"},
	} {
		l.add(e, time.Now())
	}
	if got := l.lastError(); got != "no space left" {
		t.Errorf("lastError() = %q", got)
	}
}

// A failed upgrade is rolled back together with the pod's log, so the message must name the table.
func TestLastErrorNamesWhyTheDictionaryFailed(t *testing.T) {
	var l errorLog
	failed := errorlog.Line{Priority: "Error", Code: codeDictionaryFailed, Message: "Data Dictionary initialization failed."}
	l.add(failed, time.Now())
	if got := l.lastError(); got != failed.Message {
		t.Errorf("without a cause, lastError() = %q", got)
	}
	cause := errorlog.Line{Priority: "Error", Code: "MY-015118", Message: "AUTO_INCREMENT is not supported (Table:floating)"}
	l.add(cause, time.Now())
	l.add(failed, time.Now())
	if got := l.lastError(); got != cause.Message {
		t.Errorf("lastError() = %q, want %q", got, cause.Message)
	}
}
