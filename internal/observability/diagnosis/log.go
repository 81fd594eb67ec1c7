// SPDX-License-Identifier: Apache-2.0

package diagnosis

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/support/redact"
)

const (
	maxLogLines  = 80
	maxRepeats   = 3
	loggerMysqld = "mysqld"
	levelError   = "ERROR"
)

// logEntry holds the only fields of a log line that a report may show.
type logEntry struct {
	Level   string `json:"level"`
	Logger  string `json:"logger"`
	Message string `json:"msg"`
	Code    string `json:"code"`
	Err     string `json:"err"`
	How     string `json:"how"`
	Reason  string `json:"reason"`
}

// logLine is a redacted line.
type logLine struct {
	at   time.Time
	text string
	// code is mysqld's error code, if the line has one.
	code string
	// failure is false for a line that cannot be evidence of a cause.
	failure bool
}

// parseLog returns the lines of a container log with the kubelet's timestamps that a report may show.
func parseLog(log string) []logLine {
	var out []logLine
	for raw := range strings.Lines(log) {
		stamp, rest, _ := strings.Cut(strings.TrimSpace(raw), " ")
		at, err := time.Parse(time.RFC3339Nano, stamp)
		if line, ok := parseLine(rest); ok && err == nil {
			line.at = at
			out = append(out, line)
		}
	}
	return out
}

func parseLine(text string) (logLine, bool) {
	if !strings.HasPrefix(text, "{") { // the manager's last words, or a Go panic
		return logLine{text: redact.Text(text), failure: true}, text != ""
	}
	var e logEntry
	if json.Unmarshal([]byte(text), &e) != nil || !e.isShown() {
		return logLine{}, false
	}
	details := slices.DeleteFunc([]string{e.Message, e.Err, e.How, e.Reason}, func(s string) bool { return s == "" })
	head := strings.TrimSpace(e.Level + " " + cmp.Or(e.Logger, "manager") + " " + e.Code)
	return logLine{
		code:    e.Code,
		text:    head + ": " + redact.Text(strings.Join(details, ": ")),
		failure: e.Level == levelError || e.How != "" || e.Logger == loggerMysqld && e.Code == "",
	}, true
}

// isShown is false for the query logs, and for output of mysqld that is not known to be free of data.
func (e logEntry) isShown() bool {
	switch e.Logger[strings.LastIndex(e.Logger, "/")+1:] {
	case "slow", "general":
		return false
	case loggerMysqld:
		return e.Code != "" || redact.IsCrashOutput(e.Message)
	}
	return true
}

// formatLog returns the last lines, and shortens each run of one error code. mysqld may log a line for every page that
// it recovers, which would displace the errors.
func formatLog(lines []logLine) []string {
	var out []string
	repeats := 0
	for i, line := range lines {
		if repeats++; line.code == "" || i == 0 || lines[i-1].code != line.code {
			repeats = 1
		}
		if repeats > maxRepeats+1 {
			out = out[:len(out)-1] // the previous count
		}
		if repeats > maxRepeats {
			line.text = fmt.Sprintf("[%d more of %s]", repeats-maxRepeats, line.code)
		}
		out = append(out, line.at.UTC().Format(time.RFC3339)+" "+line.text)
	}
	return out[max(0, len(out)-maxLogLines):]
}
