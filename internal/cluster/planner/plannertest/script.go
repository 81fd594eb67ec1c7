// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// Script plays a scripted scenario and returns it with its transcript:
//
//	# Description.
//
//	kill c-0
//	run until healthy
//	----
//	 0s ElectingPrimary: c-0 is Offline [epoch 2, step Elect]
//	    …
//	    clients were blocked for 0.6s
//
// A paragraph has one command per line; see commands. The transcript follows the dashes, with the seconds since the
// start of the paragraph. All delays are fixed, so that a transcript changes only when a decision does.
func Script(text string) (string, error) {
	var s script
	var out []string
	first := 1 + strings.Count(text[:len(text)-len(strings.TrimLeft(text, "\n"))], "\n")
	for paragraph := range strings.SplitSeq(strings.Trim(text, "\n"), "\n\n") {
		told, _, _ := strings.Cut(paragraph, "\n----")
		answer, err := s.play(first, told)
		if err != nil {
			return "", err
		}
		out = append(out, told+answer)
		first += strings.Count(paragraph, "\n") + len("\n\n")
	}
	return strings.Join(out, "\n\n") + "\n", nil
}

// script is a running scripted scenario.
type script struct {
	w          *World
	transcript *transcript
	// volumes holds the lost or copied volumes by instance name, and status the saved HA state.
	volumes map[string]*Volume
	status  planner.HA
}

// play runs the commands of a paragraph that starts at line first. A paragraph of comments has no transcript.
func (s *script) play(first int, paragraph string) (answer string, err error) {
	commanded := false
	for n, line := range strings.Split(paragraph, "\n") {
		words := strings.Fields(line)
		if len(words) == 0 || strings.HasPrefix(line, "#") {
			continue
		}
		commanded = true
		if err := s.command(words[0], words[1:]); err != nil {
			return "", fmt.Errorf("line %d: %s: %w", first+n, line, err)
		}
		if err := s.w.Err(); err != nil {
			return "", fmt.Errorf("line %d: %s: %w\n%s", first+n, line, err, strings.Join(s.transcript.out, "\n"))
		}
	}
	if !commanded {
		return "", nil
	}
	return s.w.abbreviateUUIDs("\n" + strings.Join(append([]string{"----"}, s.transcript.paragraph()...), "\n")), nil
}

func (s *script) command(name string, args []string) error {
	if err := oneOf(name, slices.Sorted(maps.Keys(commands()))...); err != nil {
		return err
	}
	if s.w == nil && name != "cluster" {
		return errors.New("a scenario must begin with cluster")
	}
	return commands()[name](s, args)
}

// start describes the initial cluster of a scenario.
type start struct {
	n     int
	fresh bool // with empty volumes
	full  bool // print every order
	spec  planner.Spec
}

// settings returns the arguments of the cluster and change commands.
func settings() map[string]func(*start, string) error {
	is := func(set func(*start)) func(*start, string) error {
		return func(c *start, value string) error {
			if value != "" {
				return errors.New("takes no value")
			}
			set(c)
			return nil
		}
	}
	return map[string]func(*start, string) error{
		"n":           func(c *start, v string) (err error) { c.n, err = number(v); return err },
		"min":         func(c *start, v string) (err error) { c.spec.MinInSync, err = number(v); return err },
		"delay":       func(c *start, v string) (err error) { c.spec.FailoverDelay, err = duration(v); return err },
		"ack":         func(c *start, v string) (err error) { c.spec.MaxAckDelay, err = duration(v); return err },
		"catch-up":    func(c *start, v string) (err error) { c.spec.MaxCatchUp, err = duration(v); return err },
		"fresh":       is(func(c *start) { c.fresh = true }),
		"in-full":     is(func(c *start) { c.full = true }),
		"follow":      is(func(c *start) { c.spec.Follow = true }),
		"preferred":   is(func(c *start) { c.spec.Preferred = true }),
		"keep-errant": is(func(c *start) { c.spec.KeepErrant = true }),
	}
}

func (c *start) apply(args []string) error {
	for _, arg := range args {
		name, value, _ := strings.Cut(arg, "=")
		if err := oneOf(name, slices.Sorted(maps.Keys(settings()))...); err != nil {
			return err
		}
		if err := settings()[name](c, value); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	c.spec.Replicas = c.n
	return nil
}

func (s *script) cluster(args []string) error {
	c := start{n: 3, spec: planner.Spec{MinInSync: 2, Database: "app", Owner: "app"}}
	if err := c.apply(args); err != nil {
		return err
	}
	s.w = New(0, c.n, c.spec.MinInSync)
	s.w.Spec, s.w.fixedTimes = c.spec, true
	s.volumes = map[string]*Volume{}
	s.w.startOutside()
	s.w.Operate()
	s.transcript = &transcript{w: s.w, full: c.full}
	if !c.fresh {
		s.w.prepare()
		s.w.Until(recoveryTimeout, s.settled)
	}
	s.transcript.listen()
	return nil
}

// change edits the spec: change min=1.
func (s *script) change(args []string) error {
	c := start{n: s.w.Spec.Replicas, spec: s.w.Spec}
	if err := c.apply(args); err != nil {
		return err
	}
	if c.fresh || c.full {
		return errors.New("applies only to a new cluster")
	}
	s.w.Spec = c.spec
	s.w.Grow(c.n)
	return nil
}

// settled reports whether the cluster is healthy and the operator reports it so.
func (s *script) settled() bool {
	return s.w.healthy() && !s.transcript.blocked() && s.w.Operators[0].last.Reason == planner.ReasonHealthy && len(s.w.Operators[0].last.Orders) == 0
}
