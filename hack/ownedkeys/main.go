// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// generated matches the two markers by the start of their rules.
var generated = regexp.MustCompile(`// \+kubebuilder:validation:XValidation:rule="!\[.*\n` +
	`\t// \+kubebuilder:validation:XValidation:rule="self\.all\(k, !\[.*\n`)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "ownedkeys:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 1 {
		return errors.New("usage: ownedkeys FILE")
	}
	before, err := os.ReadFile(args[0])
	if err != nil {
		return err
	}
	after, err := rewrite(string(before), mycnf.OwnedKeys(), mycnf.OwnValues())
	if err != nil || after == string(before) {
		return err
	}
	return os.WriteFile(args[0], []byte(after), 0o644)
}

// rewrite replaces the two markers in source. The first rule looks up each name in the map rather than each key in a
// list, because the API server refuses a rule whose estimated cost is too high.
func rewrite(source string, keys []mycnf.OwnedKey, own map[string][]string) (string, error) {
	if n := len(generated.FindAllString(source, -1)); n != 1 {
		return "", fmt.Errorf("found %d pairs of owned-key markers, want 1: the two must stay on adjacent lines", n)
	}
	var names, prefixes []string
	for _, key := range keys {
		if key.Prefix {
			prefixes = append(prefixes, key.Name)
		} else if own[key.Name] == nil {
			names = append(names, key.Name)
		}
	}
	rules, offending := []string{"!" + list(names) + ".exists(k, k in self)"}, []string{list(names) + ".filter(k, k in self)"}
	var exempt []string // members of a family that the first rule checks
	byValues := groupByValues(own)
	for _, values := range slices.Sorted(maps.Keys(byValues)) {
		group, differs := byValues[values], "(k, k in self && !(self[k] in "+values+"))"
		rules, offending = append(rules, "!"+list(group)+".exists"+differs), append(offending, list(group)+".filter"+differs)
		exempt = append(exempt, slices.DeleteFunc(group, func(name string) bool {
			return slices.ContainsFunc(keys, func(key mycnf.OwnedKey) bool { return key.Name == name })
		})...)
	}
	hasPrefix := list(prefixes) + ".exists(p, k.startsWith(p))"
	markers := marker(strings.Join(rules, " && "), strings.Join(offending, " + ")) + "\t" +
		marker("self.all(k, !"+hasPrefix+" || k in "+list(exempt)+")", "self.filter(k, "+hasPrefix+" && !(k in "+list(exempt)+"))")
	return generated.ReplaceAllLiteralString(source, markers), nil
}

// groupByValues maps a CEL list of accepted values to the variables that accept them. It lists the usual spellings,
// because lowerAscii on a string of unknown length exceeds the cost limit.
func groupByValues(own map[string][]string) map[string][]string {
	groups := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(own)) {
		var spellings []string
		for _, v := range own[name] {
			upper, lower := strings.ToUpper(v), strings.ToLower(v)
			spellings = append(spellings, v, upper, lower, upper[:1]+lower[1:])
		}
		slices.Sort(spellings)
		values := list(slices.Compact(spellings))
		groups[values] = append(groups[values], name)
	}
	return groups
}

// marker returns a validation marker whose message starts with the keys that the expression offending selects.
func marker(rule, offending string) string {
	expression := "'%s: " + mycnf.MessageOwned + "'.format([" + offending + "])"
	return fmt.Sprintf("// +kubebuilder:validation:XValidation:rule=%q,message=%q,messageExpression=%q\n",
		rule, mycnf.MessageOwned, expression)
}

// list returns a CEL list of strings.
func list(items []string) string { return "['" + strings.Join(items, "', '") + "']" }
