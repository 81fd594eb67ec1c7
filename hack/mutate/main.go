// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
)

// helper is the source of the function that conditions are wrapped in.
const helper = `package %s

import "os"

var activeMutant = os.Getenv("MUTANT")

func mutant(number string, right, wrong bool) bool {
	if number == activeMutant {
		return wrong
	}
	return right
}
`

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "mutate:", err)
		os.Exit(1)
	}
}

func run(arguments []string) error {
	if len(arguments) < 3 {
		return errors.New("usage: mutate OUTPUT-DIR PACKAGE FILES")
	}
	out, pkg := arguments[0], arguments[1]
	texts := map[string]string{"mutant.go": fmt.Sprintf(helper, filepath.Base(pkg))}
	var mutants []string
	for _, file := range arguments[2:] {
		source, err := os.ReadFile(filepath.Join(pkg, file))
		if err != nil {
			return fmt.Errorf("read source: %w", err)
		}
		if texts[file], mutants, err = mutate(file, string(source), mutants); err != nil {
			return err
		}
	}
	replace := map[string]string{}
	root, err := filepath.Abs(pkg)
	for file, text := range texts {
		replace[filepath.Join(root, file)] = filepath.Join(out, file)
		err = errors.Join(err, os.WriteFile(filepath.Join(out, file), []byte(text), 0o600))
	}
	overlay, encodeErr := json.Marshal(map[string]any{"Replace": replace})
	return errors.Join(err, encodeErr, os.WriteFile(filepath.Join(out, "overlay.json"), overlay, 0o600),
		os.WriteFile(filepath.Join(out, "mutants"), []byte(strings.Join(mutants, "\n")+"\n"), 0o600))
}

// comparisons are Go's comparison operators. A non-empty value is the shifted operator, which differs only if both
// sides are equal.
var comparisons = map[token.Token]string{
	token.EQL: "", token.NEQ: "", token.LSS: "<=", token.LEQ: "<", token.GTR: ">=", token.GEQ: ">",
}

// conditions wraps the conditions of one file.
type conditions struct {
	file, source  string
	set           *token.FileSet
	before, after map[int]string // what is inserted at an offset
	mutants       []string
}

// mutate returns the instrumented source, and appends a description of each mutant to the list.
func mutate(file, source string, mutants []string) (text string, all []string, err error) {
	c := conditions{file, source, token.NewFileSet(), map[int]string{}, map[int]string{}, mutants}
	tree, err := parser.ParseFile(c.set, file, source, 0)
	if err != nil {
		return "", nil, fmt.Errorf("parse source: %w", err)
	}
	ast.Inspect(tree, c.visit)
	var out strings.Builder
	for n := range len(source) {
		out.WriteString(c.after[n] + c.before[n] + source[n:n+1])
	}
	return out.String(), c.mutants, nil
}

// visit finds the conditions. A comparison counts as a condition wherever it occurs.
func (c *conditions) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.IfStmt:
		c.wrap(n.Cond)
	case *ast.SwitchStmt:
		if n.Tag == nil {
			c.wrapCases(n.Body.List)
		}
	case *ast.UnaryExpr:
		if n.Op == token.NOT {
			c.wrap(n.X)
		}
	case *ast.BinaryExpr:
		if n.Op == token.LAND || n.Op == token.LOR {
			c.wrap(n.X)
			c.wrap(n.Y)
		}
		c.wrap(n)
	}
	return true
}

func (c *conditions) wrapCases(clauses []ast.Stmt) {
	for _, s := range clauses {
		if clause, ok := s.(*ast.CaseClause); ok {
			for _, e := range clause.List {
				c.wrap(e)
			}
		}
	}
}

// wrap instruments a condition, unless it is composed of other conditions, which are instrumented individually.
func (c *conditions) wrap(e ast.Expr) {
	from, to := c.set.Position(e.Pos()), c.set.Position(e.End()).Offset
	text := c.source[from.Offset:to]
	wrong := []string{"!(" + text + ")"}
	switch e := e.(type) {
	case *ast.ParenExpr, *ast.UnaryExpr:
		return
	case *ast.BinaryExpr:
		shifted, compares := comparisons[e.Op]
		if !compares {
			return
		}
		if shifted != "" {
			wrong = append(wrong, strings.Replace(text, " "+e.Op.String()+" ", " "+shifted+" ", 1))
		}
	}
	if c.before[from.Offset] != "" {
		return // already handled as part of the enclosing expression
	}
	for _, other := range wrong {
		c.mutants = append(c.mutants, fmt.Sprintf("%s:%d: %s", c.file, from.Line, strings.Join(strings.Fields(other), " ")))
		c.before[from.Offset] += fmt.Sprintf("mutant(\"%d\", ", len(c.mutants))
		c.after[to] = ", " + other + ")" + c.after[to]
	}
}
