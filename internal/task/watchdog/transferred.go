// SPDX-License-Identifier: Apache-2.0

package watchdog

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// Transferred returns Sample.Transferred for the child processes, or for this process if it has none. While there is a
// child, this process polls it, which would look like work.
func Transferred() int64 {
	processes := children()
	if len(processes) == 0 {
		processes = []string{"/proc/self"}
	}
	var total int64
	for _, directory := range processes {
		var read, written int64
		text, err := os.ReadFile(filepath.Join(directory, "io")) //nolint:gosec // below /proc
		if err == nil {
			_, err = fmt.Sscanf(string(text), "rchar: %d\nwchar: %d", &read, &written)
		}
		if err != nil || read == 0 { // some sandboxes report zeros
			return -1
		}
		total += read + written
	}
	return total
}

// children returns the directories in /proc of the processes that this one has started.
func children() (directories []string) {
	files, _ := filepath.Glob("/proc/[0-9]*/stat") // the pattern is valid
	for _, file := range files {
		text, _ := os.ReadFile(file) //nolint:gosec // the process may have exited
		// The state and the parent follow the program's name, which is in parentheses and can hold any character.
		fields := strings.Fields(string(text[strings.LastIndexByte(string(text), ')')+1:]))
		if len(fields) > 1 && fields[1] == strconv.Itoa(os.Getpid()) {
			directories = append(directories, filepath.Dir(file))
		}
	}
	return directories
}
