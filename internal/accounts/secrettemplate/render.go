// SPDX-License-Identifier: Apache-2.0

package secrettemplate

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"text/template/parse"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	// maxTemplate limits the text of one template, and maxData all rendered values of a Secret, in bytes.
	maxTemplate = 8 << 10
	maxData     = 256 << 10
)

var errTooLarge = fmt.Errorf("the values exceed %d KiB; shorten the templates", maxData>>10)

// Fields are the values that a template can use, by name.
type Fields map[string]string

// FieldsOf returns the fields for the operator's keys of a connection Secret.
func FieldsOf(data map[string][]byte, readHost string) Fields {
	fields := Fields{"readHost": readHost, "ca": string(data[naming.KeyCACert]), "sslMode": string(data[naming.KeyAppSSLMode])}
	for _, key := range []string{naming.KeyAppHost, naming.KeyAppPort, naming.KeyAppDatabase, naming.KeyAppUsername, naming.KeyAppPassword} {
		fields[key] = string(data[key])
	}
	return fields
}

// IsReserved reports whether the operator writes a key. The instances read some of them.
func IsReserved(key string) bool {
	return slices.Contains([]string{
		naming.KeyAppHost, naming.KeyAppPort, naming.KeyAppDatabase, naming.KeyAppUsername, naming.KeyAppPassword, naming.KeyAppURI,
		naming.KeyAppJDBCURI, naming.KeyAppNodeURI, naming.KeyAppGoDSN, naming.KeyAppSSLMode, naming.KeyCACert,
	}, key)
}

// Check returns why templates cannot be rendered with values of a usual size, or nil.
func Check(templates map[string]string) error {
	const usualCA = 8 << 10
	_, err := Render(templates, FieldsOf(map[string][]byte{
		naming.KeyCACert: []byte(strings.Repeat("A", usualCA)), naming.KeyAppPassword: []byte(strings.Repeat("/", naming.MaxPassword)),
	}, ""))
	return err
}

// Render returns the value of each key. Its errors contain no value of a field.
func Render(templates map[string]string, fields Fields) (map[string][]byte, error) {
	data, size := map[string][]byte{}, 0
	for _, key := range slices.Sorted(maps.Keys(templates)) {
		if IsReserved(key) {
			return nil, fmt.Errorf("key %s: the operator writes this key; choose another one", key)
		}
		value, err := fields.render(templates[key], maxData-size)
		if err != nil {
			return nil, fmt.Errorf("key %s: %w", key, err)
		}
		data[key], size = value, size+len(value)
	}
	return data, nil
}

func (f Fields) render(text string, limit int) ([]byte, error) {
	if len(text) > maxTemplate {
		return nil, fmt.Errorf("a template has at most %d KiB", maxTemplate>>10)
	}
	tree, trees := parse.New("line"), map[string]*parse.Tree{}
	tree.Mode = parse.SkipFuncCheck
	if _, err := tree.Parse(text, "", "", trees); err != nil {
		return nil, errors.New(strings.Replace(err.Error(), "template: line:", "line ", 1))
	}
	if len(trees) > 1 {
		return nil, unsupported("define")
	}
	value := []byte{}
	for _, node := range tree.Root.Nodes {
		part, err := f.evaluate(node)
		if err != nil {
			return nil, err
		}
		if value = append(value, part...); len(value) > limit {
			return nil, errTooLarge
		}
	}
	return value, nil
}

func (f Fields) evaluate(node parse.Node) (string, error) {
	switch n := node.(type) {
	case *parse.TextNode:
		return string(n.Text), nil
	case *parse.StringNode:
		return n.Text, nil
	case *parse.FieldNode:
		if value, ok := f[strings.Join(n.Ident, ".")]; ok {
			return value, nil
		}
		return "", fmt.Errorf("unknown field %s; use .%s", n, strings.Join(slices.Sorted(maps.Keys(f)), ", ."))
	case *parse.ActionNode:
		return f.pipe(n.Pipe)
	}
	return "", unsupported(node.String())
}

// pipe evaluates ".field | f | g" and "f .field | g".
func (f Fields) pipe(pipe *parse.PipeNode) (string, error) {
	const maxFunctions = 3 // each can multiply the size
	first := pipe.Cmds[0].Args
	functions := slices.Clone(first[:len(first)-1])
	for _, command := range pipe.Cmds[1:] {
		functions = append(functions, command)
	}
	if len(pipe.Decl) > 0 || len(first) > 2 || len(functions) > maxFunctions {
		return "", unsupported(pipe.String())
	}
	value, err := f.evaluate(first[len(first)-1])
	for _, function := range functions {
		if err == nil {
			value, err = call(function.String(), value)
		}
	}
	return value, err
}

func call(function, value string) (string, error) {
	switch function {
	case "urlescape": // a + would stand for a space only in the query
		return strings.ReplaceAll(url.QueryEscape(value), "+", "%20"), nil
	case "json":
		quoted, err := json.Marshal(value)
		return string(quoted), err
	case "base64":
		return base64.StdEncoding.EncodeToString([]byte(value)), nil
	}
	return "", fmt.Errorf("unknown function %q; use urlescape, json or base64", function)
}

func unsupported(what string) error {
	return fmt.Errorf("%q is not supported; write a field with up to three functions, as in {{ .password | urlescape }}", what)
}
