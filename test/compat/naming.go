// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"regexp"
	"strings"
)

// parsePackage returns the declarations of a package. It does not load the imports, which would take a compilation of
// Kubernetes.
func parsePackage(tree fs.FS, dir string) (*types.Scope, error) {
	names, err := glob(tree, dir+"/*.go")
	if err != nil {
		return nil, err
	}
	var files []*ast.File
	positions := token.NewFileSet()
	for _, name := range names {
		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return nil, fmt.Errorf("read package: %w", err)
		}
		file, err := parser.ParseFile(positions, name, text, parser.SkipObjectResolution)
		if err != nil {
			return nil, fmt.Errorf("parse package: %w", err)
		}
		files = append(files, file)
	}
	config := types.Config{IgnoreFuncBodies: true, Error: func(error) {}}
	checked, _ := config.Check(dir, positions, files, nil) // the errors are about the missing imports
	return checked.Scope(), nil
}

// namingFacts lists the labels, annotations and other names that appear in objects. The package is internal, so only
// the values of its constants count.
func namingFacts(tree fs.FS) ([]string, error) {
	scope, err := parsePackage(tree, "internal/kube/naming")
	if err != nil {
		return nil, err
	}
	var facts []string
	public := regexp.MustCompile(`^(Label|Annotation|Finalizer|Key|Role|Traffic|App|Port|Account|Container|Volume)`)
	for _, name := range scope.Names() {
		if c, ok := scope.Lookup(name).(*types.Const); ok && public.MatchString(name) && c.Val().Kind() != constant.Unknown {
			facts = append(facts, strings.ToLower(public.FindString(name))+" "+strings.Trim(c.Val().ExactString(), `"`))
		}
	}
	return facts, nil
}
