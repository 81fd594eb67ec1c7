// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// parseAccepted returns the accepted findings. One or more findings are followed by their reason on indented lines, and
// # begins a comment.
func parseAccepted(text string) ([]string, error) {
	var accepted, pending []string
	for line := range strings.Lines(text + "\n\n") {
		content := strings.TrimSpace(line)
		switch {
		case strings.HasPrefix(content, "#"):
		case content == "" && len(pending) > 0:
			return nil, fmt.Errorf("%q has no reason; add one on an indented line below it", pending[0])
		case content == "":
		case strings.HasPrefix(line, " "):
			accepted, pending = append(accepted, pending...), nil
		default:
			pending = append(pending, content)
		}
	}
	return accepted, nil
}

// compare returns an error unless the findings are exactly the accepted ones. An unused exception is an error because
// it would hide the finding's return, and because it reveals a scanner that no longer reports anything.
func compare(findings, accepted []string) error {
	var problems []error
	for _, finding := range slices.Compact(slices.Sorted(slices.Values(findings))) {
		if !slices.Contains(accepted, finding) {
			problems = append(problems, fmt.Errorf("fix, or accept with a reason: %s", finding))
		}
	}
	for _, finding := range accepted {
		if !slices.Contains(findings, finding) {
			problems = append(problems, fmt.Errorf("remove the unused exception: %s", finding))
		}
	}
	return errors.Join(problems...)
}
