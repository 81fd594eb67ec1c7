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
	"path"
	"reflect"
	"regexp"
	"strings"
)

// goPackage is a parsed package. Its imports are not loaded, which would take a compilation of Kubernetes, so types are
// compared as written, with import paths in place of package names.
type goPackage struct {
	files []*ast.File
	scope *types.Scope
}

func parsePackage(tree fs.FS, dir string) (goPackage, error) {
	var p goPackage
	names, err := glob(tree, dir+"/*.go")
	if err != nil {
		return p, err
	}
	positions := token.NewFileSet()
	for _, name := range names {
		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return p, fmt.Errorf("read package: %w", err)
		}
		file, err := parser.ParseFile(positions, name, text, parser.SkipObjectResolution)
		if err != nil {
			return p, fmt.Errorf("parse package: %w", err)
		}
		p.files = append(p.files, file)
	}
	config := types.Config{IgnoreFuncBodies: true, Error: func(error) {}}
	checked, _ := config.Check(dir, positions, p.files, nil) // the errors are about the missing imports
	p.scope = checked.Scope()
	return p, nil
}

// namingFacts lists the labels, annotations and other names that appear in objects. The package is internal, so only
// the values of its constants count.
func namingFacts(tree fs.FS) ([]string, error) {
	p, err := parsePackage(tree, "internal/kube/naming")
	if err != nil {
		return nil, err
	}
	var facts []string
	public := regexp.MustCompile(`^(Label|Annotation|Finalizer|Key|Role|Traffic|App|Port|Account|Container|Volume)`)
	for _, name := range p.scope.Names() {
		if c, ok := p.scope.Lookup(name).(*types.Const); ok && public.MatchString(name) && c.Val().Kind() != constant.Unknown {
			facts = append(facts, strings.ToLower(public.FindString(name))+" "+strings.Trim(c.Val().ExactString(), `"`))
		}
	}
	return facts, nil
}

// goFacts lists the exported names below api/, including the condition types and reasons.
func goFacts(tree fs.FS) ([]string, error) {
	names, err := glob(tree, "api/*/*.go", "api/*/applyconfiguration/*.go", "api/*/applyconfiguration/api/*/*.go")
	if err != nil {
		return nil, err
	}
	dirs := map[string]bool{}
	for _, name := range names {
		dirs[path.Dir(name)] = true
	}
	var facts []string
	for dir := range dirs {
		p, err := parsePackage(tree, dir)
		if err != nil {
			return nil, err
		}
		for _, fact := range p.exported() {
			facts = append(facts, "go "+dir+" "+fact)
		}
	}
	return facts, nil
}

func (p goPackage) exported() []string {
	var facts []string
	for _, file := range p.files {
		qualifyImports(file)
		ast.Inspect(file, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.FuncDecl:
				facts = append(facts, functionFacts(node)...)
			case *ast.TypeSpec:
				facts = append(facts, typeFacts(node)...)
			case *ast.ValueSpec:
				facts = append(facts, p.valueFacts(node)...)
			default:
				return true
			}
			return false
		})
	}
	return facts
}

// qualifyImports replaces package names with import paths, so that a renamed import changes no fact.
func qualifyImports(file *ast.File) {
	paths := map[string]string{}
	for _, spec := range file.Imports {
		imported := strings.Trim(spec.Path.Value, `"`)
		name := path.Base(imported)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		paths[name] = strings.TrimPrefix(imported, "github.com/keelson-dev/mysql-operator/")
	}
	ast.Inspect(file, func(node ast.Node) bool {
		if selector, ok := node.(*ast.SelectorExpr); ok {
			if name, ok := selector.X.(*ast.Ident); ok && paths[name.Name] != "" {
				name.Name = paths[name.Name]
			}
		}
		return true
	})
}

func functionFacts(f *ast.FuncDecl) []string {
	receiver := typeList(f.Recv)
	if !f.Name.IsExported() || receiver != "" && !ast.IsExported(strings.TrimPrefix(receiver, "*")) {
		return nil
	}
	return []string{fmt.Sprintf("func (%s) %s(%s) (%s)", receiver, f.Name.Name, typeList(f.Type.Params), typeList(f.Type.Results))}
}

// typeList returns the types of parameters without their names.
func typeList(fields *ast.FieldList) string {
	if fields == nil {
		return ""
	}
	var list []string
	for _, field := range fields.List {
		for range max(1, len(field.Names)) {
			list = append(list, types.ExprString(field.Type))
		}
	}
	return strings.Join(list, ", ")
}

func typeFacts(spec *ast.TypeSpec) []string {
	if !spec.Name.IsExported() {
		return nil
	}
	name := spec.Name.Name
	structure, ok := spec.Type.(*ast.StructType)
	if !ok {
		return []string{"type " + name + " " + types.ExprString(spec.Type)}
	}
	facts := []string{"type " + name + " struct"}
	for _, field := range structure.Fields.List {
		kind := types.ExprString(field.Type) + jsonName(field)
		if len(field.Names) == 0 {
			facts = append(facts, "type "+name+" embeds "+kind)
		}
		for _, member := range field.Names {
			if member.IsExported() {
				facts = append(facts, "field "+name+"."+member.Name+" "+kind)
			}
		}
	}
	return facts
}

func jsonName(field *ast.Field) string {
	if field.Tag == nil {
		return ""
	}
	name, _, _ := strings.Cut(reflect.StructTag(strings.Trim(field.Tag.Value, "`")).Get("json"), ",")
	return " json:" + name
}

func (p goPackage) valueFacts(spec *ast.ValueSpec) []string {
	var facts []string
	for i, name := range spec.Names {
		c, isConstant := p.scope.Lookup(name.Name).(*types.Const)
		switch {
		case !name.IsExported():
		case isConstant:
			kind := types.TypeString(c.Type(), types.RelativeTo(c.Pkg()))
			facts = append(facts, "const "+name.Name+" "+kind+" = "+c.Val().ExactString())
		default:
			facts = append(facts, "var "+name.Name+" "+variableType(spec, i))
		}
	}
	return facts
}

// variableType returns the declared type of a variable, or the part of its initializer that determines the type.
func variableType(spec *ast.ValueSpec, i int) string {
	if spec.Type != nil {
		return types.ExprString(spec.Type)
	}
	value := spec.Values[min(i, len(spec.Values)-1)]
	if call, ok := value.(*ast.CallExpr); ok {
		return "= " + types.ExprString(call.Fun) + "()"
	}
	return "= " + types.ExprString(value)
}
