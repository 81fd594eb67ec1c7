// SPDX-License-Identifier: Apache-2.0

package plain

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

// ErrUnsuitable means that a file of the suite needs more than SQL sessions on a running server.
var ErrUnsuitable = errors.New("unsuitable")

// command matches the start of a command of mysqltest.
const command = `(?im)(?:^|[;{|])[ \t]*(?:--[ \t]*)?`

var (
	comment = regexp.MustCompile(`(?im)^[ \t]*(#|--[ \t]*echo\b).*$`)
	// dropped are commands that remove files, which nothing creates here, and those that would stop at an error. An
	// error is then printed, and compared like any other output. A list of errors stays: it hides a choice between them.
	dropped = regexp.MustCompile(`(?im)^[ \t]*(--[ \t]*)?(remove_file|remove_files_wildcard|rmdir|force-rmdir|enable_abort_on_error)\b.*$|` +
		`^[ \t]*(--[ \t]*)?error[ \t]+\w+[ \t]*;?[ \t]*$`)
	// outside are commands that run programs, change files or accounts, or stop the server, and XA PREPARE.
	outside = regexp.MustCompile(command + `(exec|execw|exec_in_background|system|perl|output|chmod|mkdir|rmdir|force-\w+|` +
		`(write|append|copy|move|remove|list)_file\w*|shutdown\w*|send_shutdown|restart|change_user|xa[ \t]+prepare)\b`)
	source  = regexp.MustCompile(command + `source[ \t]+([^\s;|]+)`)
	connect = regexp.MustCompile(command + `connect\b(.*)`)
	// ownSocket matches the arguments of a connect that uses the socket of the server under test.
	ownSocket = regexp.MustCompile(`^\(?[\w$]+,"?localhost"?,root(,,?[\w*-]*(,(\$MASTER_MYPORT)?(,(\$MASTER_MYSOCK)?)?)?)?,*\)?[;|]?$`)
)

// Scripts returns a test file and all that it includes, by path, rewritten to continue after errors.
func Scripts(suite fs.FS, name string) (map[string]string, error) {
	scripts := map[string]string{}
	for queue := []string{name}; len(queue) > 0; queue = queue[1:] {
		file := queue[0]
		if _, seen := scripts[file]; seen {
			continue
		}
		raw, err := fs.ReadFile(suite, file)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrUnsuitable, err)
		}
		scripts[file] = dropped.ReplaceAllString(string(raw), "")
		code := comment.ReplaceAllString(scripts[file], "")
		if found := leavesTheServer(code); found != "" {
			return nil, fmt.Errorf("%w: %s has %q", ErrUnsuitable, file, strings.TrimSpace(found))
		}
		for _, match := range source.FindAllStringSubmatch(code, -1) {
			queue = append(queue, resolve(suite, file, match[1]))
		}
	}
	return scripts, nil
}

// leavesTheServer returns the first command that could affect anything but the server under test, or "".
func leavesTheServer(code string) string {
	for _, match := range connect.FindAllStringSubmatch(code, -1) {
		if !ownSocket.MatchString(strings.Join(strings.Fields(match[1]), "")) {
			return match[0]
		}
	}
	return outside.FindString(code)
}

// resolve finds an included file as mysqltest does: beside the file that includes it, or from the top of the suite.
func resolve(suite fs.FS, from, name string) string {
	beside := path.Join(path.Dir(from), name)
	if _, err := fs.Stat(suite, beside); err == nil {
		return beside
	}
	return path.Clean(name)
}
