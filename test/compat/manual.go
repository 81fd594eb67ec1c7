// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
)

// Shown returns the facts whose names the manual of a checkout shows. Only those are recorded, so that a later release
// may change any other name.
func Shown(tree fs.FS, facts []string) ([]string, error) {
	pages, err := glob(tree, "README.md", "SECURITY.md", "docs/*.md", "docs/reference/*.md", chartDir+"/README.md")
	if err != nil {
		return nil, err
	}
	var manual strings.Builder
	for _, page := range pages {
		text, err := fs.ReadFile(tree, page)
		if err != nil {
			return nil, fmt.Errorf("read manual: %w", err)
		}
		manual.Write(text)
	}
	text := strings.ReplaceAll(manual.String(), "<name>", "NAME")
	words := map[string]bool{}
	for _, word := range regexp.MustCompile(`[\w./-]*\w`).FindAllString(text, -1) {
		words[word] = true
	}
	return slices.DeleteFunc(slices.Clone(facts), func(fact string) bool { return !isShown(fact, text, words) }), nil
}

func isShown(fact, manual string, words map[string]bool) bool {
	kind, name, _ := strings.Cut(fact, " ")
	parts := strings.Fields(name)
	switch kind {
	case "crd", "condition", "reason", "event", "metric", "helm-value", "helm-template":
		return true // generated pages list all of them, and the manual refers to values.yaml for the chart's options
	case "manager", "plugin":
		return isCommandShown(kind, parts, words)
	case "object":
		return words[parts[1]] || words[strings.Replace(parts[1], "NAME", "my-cluster", 1)]
	case "kustomization":
		return words[name] || words[strings.TrimPrefix(name, "config/overlays/")]
	case "annotation":
		return words[name] || strings.HasSuffix(name, ".NAME-0") && strings.Contains(manual, strings.TrimSuffix(name, "NAME-0"))
	case "app", "container", "key", "role", "traffic", "volume":
		return strings.Contains(manual, "`"+name+"`") // these names are also ordinary words
	}
	return words[name]
}

// isCommandShown reports whether users run a command, and the manual has the flag that its fact is about, if any.
func isCommandShown(program string, parts []string, words map[string]bool) bool {
	if program == "manager" && parts[0] != "operator" {
		return false // only the operator and the plugin run the other commands
	}
	i := slices.IndexFunc(parts, func(part string) bool { return strings.HasPrefix(part, "--") })
	return i < 0 || words[parts[i]]
}
