// SPDX-License-Identifier: Apache-2.0

package catalog

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

const (
	schemaPackage = "olm.package"
	schemaChannel = "olm.channel"
	schemaBundle  = "olm.bundle"

	schemaDeprecations = "olm.deprecations"
)

// template is a basic template of opm, with its comments.
type template struct {
	document yaml.Node
	entries  *yaml.Node
}

func readTemplate(file string) (*template, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read template: %w", err)
	}
	t := &template{}
	if err := yaml.Unmarshal(text, &t.document); err != nil {
		return nil, fmt.Errorf("parse template: %w", err)
	}
	if len(t.document.Content) == 1 {
		t.entries = field(t.document.Content[0], "entries")
	}
	if t.entries == nil {
		return nil, errors.New("the template has no entries")
	}
	return t, nil
}

func (t *template) write(file string) error {
	var text bytes.Buffer
	encoder := yaml.NewEncoder(&text)
	encoder.SetIndent(2)
	encoder.CompactSeqIndent()
	if err := errors.Join(encoder.Encode(&t.document), encoder.Close()); err != nil {
		return fmt.Errorf("encode template: %w", err)
	}
	if err := os.WriteFile(file, text.Bytes(), 0o644); err != nil {
		return fmt.Errorf("write template: %w", err)
	}
	return nil
}

// of returns the entries of one schema.
func (t *template) of(schema string) []*yaml.Node {
	return slices.DeleteFunc(slices.Clone(t.entries.Content), func(n *yaml.Node) bool { return text(n, "schema") != schema })
}

// withhold removes the bundles and channel entries of the versions that are not to be kept.
func (t *template) withhold(keep func(version string) bool) {
	drop := func(nodes []*yaml.Node, key, before string) []*yaml.Node {
		return slices.DeleteFunc(nodes, func(n *yaml.Node) bool {
			_, version, ok := strings.Cut(text(n, key), before)
			return ok && !keep(version)
		})
	}
	t.entries.Content = drop(t.entries.Content, "image", ":v")
	for _, channel := range t.of(schemaChannel) {
		if entries := field(channel, "entries"); entries != nil {
			entries.Content = drop(entries.Content, "name", ".v")
		}
	}
}

// field returns a value of a mapping, or nil.
func field(mapping *yaml.Node, key string) *yaml.Node {
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == key {
			return mapping.Content[i+1]
		}
	}
	return nil
}

// text returns a value of a mapping as text; empty when there is none.
func text(mapping *yaml.Node, key string) string {
	if value := field(mapping, key); value != nil {
		return value.Value
	}
	return ""
}

// node encodes a value as a YAML node.
func node(value any) (*yaml.Node, error) {
	n := &yaml.Node{}
	if err := n.Encode(value); err != nil {
		return nil, fmt.Errorf("encode entry: %w", err)
	}
	return n, nil
}
