// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mycnf"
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
	after, err := rewrite(string(before), mycnf.OwnedKeys())
	if err != nil || after == string(before) {
		return err
	}
	return os.WriteFile(args[0], []byte(after), 0o644)
}

// rewrite replaces the two markers in source. The first rule looks up each name in the map rather than each key in a
// list, because the API server refuses a rule whose estimated cost is too high.
func rewrite(source string, keys []mycnf.OwnedKey) (string, error) {
	if n := len(generated.FindAllString(source, -1)); n != 1 {
		return "", fmt.Errorf("found %d pairs of owned-key markers, want 1: the two must stay on adjacent lines", n)
	}
	var names, prefixes []string
	for _, key := range keys {
		if key.Prefix {
			prefixes = append(prefixes, key.Name)
		} else {
			names = append(names, key.Name)
		}
	}
	hasPrefix := list(prefixes) + ".exists(p, k.startsWith(p))"
	markers := marker("!"+list(names)+".exists(k, k in self)", list(names)+".filter(k, k in self)") +
		"\t" + marker("self.all(k, !"+hasPrefix+")", "self.filter(k, "+hasPrefix+")")
	return generated.ReplaceAllLiteralString(source, markers), nil
}

// marker returns a validation marker whose message starts with the keys that the expression offending selects.
func marker(rule, offending string) string {
	expression := "'%s: " + mycnf.MessageOwned + "'.format([" + offending + "])"
	return fmt.Sprintf("// +kubebuilder:validation:XValidation:rule=%q,message=%q,messageExpression=%q\n",
		rule, mycnf.MessageOwned, expression)
}

// list returns a CEL list of strings.
func list(items []string) string { return "['" + strings.Join(items, "', '") + "']" }
