// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Scenario commands parse their arguments with these helpers, so that a mistyped argument is an error and is not
// ignored.

// noArgs wraps a command that takes no arguments.
func noArgs(do func(*script)) func(*script, []string) error {
	return func(s *script, args []string) error {
		if len(args) > 0 {
			return fmt.Errorf("unexpected arguments %q", strings.Join(args, " "))
		}
		do(s)
		return nil
	}
}

// forEachInstance wraps a command that applies to each named instance.
func forEachInstance(do func(*Instance)) func(*script, []string) error {
	return func(s *script, args []string) error {
		if len(args) == 0 {
			return errors.New("missing instance name")
		}
		for _, name := range args {
			if _, err := s.instanceNamed(name); err != nil {
				return err
			}
		}
		for _, name := range args {
			do(s.w.find(name))
		}
		return nil
	}
}

func (s *script) instanceNamed(name string) (*Instance, error) {
	if i := s.w.find(name); i != nil {
		return i, nil
	}
	return nil, fmt.Errorf("there is no instance %q", name)
}

// firstInstance returns the instance named by the first argument.
func (s *script) firstInstance(args []string) (i *Instance, rest []string, err error) {
	if len(args) == 0 {
		return nil, nil, errors.New("missing instance name")
	}
	i, err = s.instanceNamed(args[0])
	return i, args[1:], err
}

// oneOf checks that word is one of the known values.
func oneOf(word string, known ...string) error {
	if !slices.Contains(known, word) {
		return fmt.Errorf("%q is not one of %s", word, strings.Join(known, ", "))
	}
	return nil
}

func number(word string) (int, error) {
	n, err := strconv.Atoi(word)
	if err != nil || n < 1 {
		return 0, fmt.Errorf("%q is not a positive integer", word)
	}
	return n, nil
}

func duration(word string) (time.Duration, error) {
	d, err := time.ParseDuration(word)
	if err != nil || d < 0 {
		return 0, fmt.Errorf("%q is not a duration such as 500ms, 5s or 2m", word)
	}
	return d, nil
}
