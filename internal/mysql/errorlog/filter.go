// SPDX-License-Identifier: Apache-2.0

package errorlog

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/support/redact"
)

// codeReady is the line "ready for connections".
const codeReady = "MY-010931"

var (
	applierError = regexp.MustCompile(`^((?:Replica|Slave) SQL for channel '\w*': )(.*Worker \d+ failed .*) Error_code: MY-(\d+)$`)
	// receiverError quotes only accounts, addresses and binlog positions.
	receiverError = regexp.MustCompile(`^(?:Replica|Slave) I/O for channel `)
	systemError   = regexp.MustCompile(`\((?:OS )?errno:? \d+ - [A-Za-z /-]+\)`)
)

// Filter makes the lines of one mysqld process fit for a container's log or a status, which the role view may read.
type Filter struct {
	// Serving is true once clients and appliers can run. Until then only InnoDB has rows to quote, and the other
	// messages stay whole, because they explain why mysqld does not start.
	Serving bool
	// omitting is true within a run of omitted lines.
	omitting bool
}

// Next returns the next line without data. Of a run of omitted lines, the first has the message redact.Mark, and the
// others have none.
func (f *Filter) Next(text string) Line {
	line, omitted := Parse(text), f.omitting
	f.Serving, f.omitting = f.Serving || line.Code == codeReady, false
	switch {
	case line.Code != "":
		line.Message = f.message(line)
	case redact.IsCrashOutput(text):
	case !f.Serving && len(text) <= redact.MaxLength:
		line.Message = redact.Text(text)
	default: // any line of a crashed statement, or of InnoDB's dumps of pages and locks
		line.Message, f.omitting = redact.Mark, true
		if omitted {
			line.Message = ""
		}
	}
	return line
}

func (f *Filter) message(line Line) string {
	if line.Priority == "System" || receiverError.MatchString(line.Message) || !f.Serving && line.Subsystem != "InnoDB" {
		return mysql.WithoutCredentials(line.Message)
	}
	if match := applierError.FindStringSubmatch(line.Message); match != nil {
		number, _ := strconv.Atoi(match[3]) // with 0, the cause is cut at its first quote
		return match[1] + mysql.DescribeApplierError(number, match[2])
	}
	text := redact.Text(line.Message)
	if cause := systemError.FindString(line.Message); !strings.Contains(text, cause) {
		text += " " + cause
	}
	return text
}
