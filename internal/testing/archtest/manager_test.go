// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// The size limits of instance.Manager. Lower them when it shrinks.
const (
	maxManagerFields  = 71 // including those of the embedded state
	maxManagerMethods = 165
)

// The linters limit files and functions but not types, so Manager could otherwise absorb every new feature.
func TestManagerSizeIsCapped(t *testing.T) {
	structs, methods := declaredTypes(t, "internal/instance")
	if structs["Manager"] == nil {
		t.Fatal("internal/instance has no struct Manager")
	}
	const advice = "put new features in their own package; see internal/instance/component"
	gotFields, gotMethods := typeSize("Manager", structs, methods)
	if gotFields > maxManagerFields {
		t.Errorf("instance.Manager has %d fields, at most %d are allowed: %s", gotFields, maxManagerFields, advice)
	}
	if gotMethods > maxManagerMethods {
		t.Errorf("instance.Manager has %d methods, at most %d are allowed: %s", gotMethods, maxManagerMethods, advice)
	}
}

// declaredTypes returns the structs of one package, and the number of methods of each type, without its tests.
func declaredTypes(t *testing.T, dir string) (structs map[string]*ast.StructType, methods map[string]int) {
	t.Helper()
	structs, methods = map[string]*ast.StructType{}, map[string]int{}
	for _, name := range files(t, ":(glob)"+dir+"/*.go") {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, read(t, name), parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(node ast.Node) bool {
			if spec, ok := node.(*ast.TypeSpec); ok {
				structs[spec.Name.Name], _ = spec.Type.(*ast.StructType)
			}
			if fn, ok := node.(*ast.FuncDecl); ok && fn.Recv != nil {
				methods[localTypeName(fn.Recv.List[0].Type)]++
			}
			return true
		})
	}
	return structs, methods
}

// typeSize counts the fields and methods of a struct, including those promoted from embedded structs of its package.
func typeSize(name string, structs map[string]*ast.StructType, methodsOf map[string]int) (fields, methods int) {
	methods = methodsOf[name]
	for _, field := range structs[name].Fields.List {
		embedded := localTypeName(field.Type)
		if len(field.Names) > 0 || structs[embedded] == nil {
			fields += max(1, len(field.Names))
			continue
		}
		f, m := typeSize(embedded, structs, methodsOf)
		fields, methods = fields+f, methods+m
	}
	return fields, methods
}

// localTypeName returns T for the expressions T and *T, and "" for any other.
func localTypeName(expr ast.Expr) string {
	if pointer, ok := expr.(*ast.StarExpr); ok {
		expr = pointer.X
	}
	if ident, ok := expr.(*ast.Ident); ok {
		return ident.Name
	}
	return ""
}

// If components took the connection that a member needs to log in and acknowledge commits, writes would hang.
func TestComponentConnectionsFitReserve(t *testing.T) {
	members := (naming.MaxInstances - 1) / 2
	if need := mysql.Connections + component.MaxConnections + members; need > mycnf.ReservedConnections {
		t.Errorf("the manager, its components and the members need %d connections, but only %d are reserved", need, mycnf.ReservedConnections)
	}
}
