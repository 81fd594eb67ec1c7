// SPDX-License-Identifier: Apache-2.0

package catalog

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/blang/semver/v4"
	"go.yaml.in/yaml/v3"
)

// ErrPromote means that a release cannot be added to a channel.
var ErrPromote = errors.New("cannot promote")

// entry is a release in a channel.
type entry struct {
	Name      string `yaml:"name"`
	Replaces  string `yaml:"replaces,omitempty"`
	SkipRange string `yaml:"skipRange,omitempty"`
}

// stages returns the channel names without the major version, in the order in which a release is promoted.
func stages() []string { return []string{"candidate", "fast", "stable"} }

// Promote appends a release to a channel of the template in file. The directory released contains one bundle directory
// per released version.
func Promote(file, released, channel, version string) error {
	t, err := readTemplate(file)
	if err != nil {
		return err
	}
	var pkg *yaml.Node
	for _, p := range t.of(schemaPackage) {
		pkg = p
	}
	name := text(pkg, "name")
	if err := t.staged(released, channel, name, version); err != nil {
		return err
	}
	if err := t.promote(channel, name, version); err != nil {
		return err
	}
	if err := t.addBundle(version); err != nil {
		return err
	}
	t.chooseDefault(pkg, channel)
	return t.write(file)
}

// promoteCandidates appends to every channel the newer releases of its candidate channel, as Promote would.
func (t *template) promoteCandidates() error {
	for _, c := range t.of(schemaChannel) {
		channel, pkg := text(c, "name"), text(c, "package")
		_, major, _ := strings.Cut(channel, "-")
		offered, candidates := t.names(channel), t.names(stages()[0]+"-"+major)
		if len(offered) == 0 {
			continue
		}
		newer := candidates[slices.Index(candidates, offered[len(offered)-1])+1:]
		for _, release := range newer {
			if err := t.promote(channel, pkg, strings.TrimPrefix(release, pkg+".v")); err != nil {
				return err
			}
		}
	}
	return nil
}

// staged rejects a release that is not yet in the preceding channel. An unreleased version may be only in the first
// channel, because it would otherwise reach all users as soon as it is published.
func (t *template) staged(released, channel, pkg, version string) error {
	stage, major, _ := strings.Cut(channel, "-")
	n := slices.Index(stages(), stage)
	if n < 1 {
		return nil
	}
	if _, err := os.Stat(filepath.Join(released, version)); err != nil {
		return fmt.Errorf("%w: %s is not released: %w", ErrPromote, version, err)
	}
	before := stages()[n-1] + "-" + major
	if !slices.Contains(t.names(before), pkg+".v"+version) {
		return fmt.Errorf("%w: %s is not in %s yet; promote it there first", ErrPromote, version, before)
	}
	return nil
}

// names lists the releases in a channel, oldest first.
func (t *template) names(channel string) []string {
	var out []string
	for _, c := range t.of(schemaChannel) {
		if entries := field(c, "entries"); entries != nil && text(c, "name") == channel {
			for _, e := range entries.Content {
				out = append(out, text(e, "name"))
			}
		}
	}
	return out
}

// chooseDefault sets the default channel to the most stable one whose newest release is not deprecated. A release of
// another major version does not change the default: an older major version must not return, and moving to a newer one
// is a manual decision.
func (t *template) chooseDefault(pkg *yaml.Node, channel string) {
	value := field(pkg, "defaultChannel")
	_, major, _ := strings.Cut(channel, "-")
	if value == nil || !strings.HasSuffix(value.Value, "-"+major) {
		return
	}
	for _, stage := range stages() {
		if in := t.names(stage + "-" + major); len(in) > 0 && !t.deprecates(in[len(in)-1]) {
			value.Value = stage + "-" + major
		}
	}
}

func (t *template) deprecates(release string) bool {
	for _, d := range t.of(schemaDeprecations) {
		if entries := field(d, "entries"); entries != nil && slices.ContainsFunc(entries.Content, func(e *yaml.Node) bool {
			reference := field(e, "reference")
			return reference != nil && text(reference, "name") == release
		}) {
			return true
		}
	}
	return false
}

func (t *template) promote(channel, pkg, version string) error {
	skipped, err := skipRange(version)
	if err != nil {
		return err
	}
	for _, c := range t.of(schemaChannel) {
		if text(c, "name") == channel {
			return addEntry(c, pkg, entry{Name: pkg + ".v" + version, SkipRange: skipped})
		}
	}
	return fmt.Errorf("%w: there is no channel %s", ErrPromote, channel)
}

// addEntry appends next to a channel, replacing the channel's last release.
func addEntry(channel *yaml.Node, pkg string, next entry) error {
	entries := field(channel, "entries")
	if entries == nil || len(entries.Content) == 0 {
		return fmt.Errorf("%w: channel %s has no release yet; add the first one manually", ErrPromote, text(channel, "name"))
	}
	for _, e := range entries.Content {
		if next.Replaces = text(e, "name"); next.Replaces == next.Name {
			return fmt.Errorf("%w: %s is in channel %s already", ErrPromote, next.Name, text(channel, "name"))
		}
	}
	if err := next.follows(pkg); err != nil {
		return err
	}
	added, err := node(next)
	if err != nil {
		return err
	}
	entries.Content = append(entries.Content, added)
	return nil
}

// addBundle adds the bundle of a release to the template, unless it is already listed.
func (t *template) addBundle(version string) error {
	var image string
	for _, b := range t.of(schemaBundle) {
		repository, there, _ := strings.Cut(text(b, "image"), ":v")
		if there == version {
			return nil
		}
		image = repository + ":v" + version
	}
	added, err := node(struct {
		Schema string `yaml:"schema"`
		Image  string `yaml:"image"`
	}{schemaBundle, image})
	if err != nil {
		return err
	}
	t.entries.Content = append(t.entries.Content, added)
	return nil
}

// follows checks that the replaced release is within the entry's skipRange. Otherwise the channel would skip a minor
// release or downgrade, which opm does not detect.
func (e *entry) follows(pkg string) error {
	within, err := semver.ParseRange(e.SkipRange)
	if err != nil {
		return fmt.Errorf("read range %q: %w", e.SkipRange, err)
	}
	before, err := semver.Parse(strings.TrimPrefix(e.Replaces, pkg+".v"))
	if err != nil {
		return fmt.Errorf("%w: the last release of the channel, %s, has no version in its name: %w", ErrPromote, e.Replaces, err)
	}
	if !within(before) {
		return fmt.Errorf("%w: %s comes last in the channel, and %s can be reached from %s only: promote the releases in between first", ErrPromote, e.Replaces, e.Name, e.SkipRange)
	}
	return nil
}

// skipRange returns the releases that may upgrade directly to version: those of the same and of the previous minor
// release. This is the version skew that the operator and the instances are tested for.
func skipRange(version string) (string, error) {
	v, err := semver.Parse(version)
	if err != nil {
		return "", fmt.Errorf("%w: %q is not a version such as 0.2.0: %w", ErrPromote, version, err)
	}
	return fmt.Sprintf(">=%d.%d.0 <%s", v.Major, max(v.Minor, 1)-1, version), nil
}
