// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// One such quantity would exhaust the operator's memory, again after every restart.
func TestOversizedQuantityIsRejected(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]bool{
		`{"volumes":[{"emptyDir":{"sizeLimit":"1e-999999999"}}]}`:                                 true,
		`{"volumes":[{"emptyDir":{"sizeLimit":"12345678901234567890e999999"}}]}`:                  true,
		`{"containers":[{"resources":{"limits":{"memory":"+1.5E1000"}}}]}`:                        true,
		`{"containers":[{"resources":{"limits":{"memory":"1` + strings.Repeat("0", 99) + `"}}}]}`: true,
		`{"containers":[{"resources":{"limits":{"memory":"1e9","cpu":"100m"}}}]}`:                 false,
		`{"containers":[{"env":[{"name":"COMMIT","value":"12e3456"}]}]}`:                          false,
		"{\"storage\":{\"size\":\"\u00a01e-999999999\"}}":                                         true,
		`{"resources":{"requests":{"cpu":"1e-999999999"}}}`:                                       true,
		`{"placement":{"nodeSelector":{"size":"node100"}}}`:                                       false,
	} {
		var pod any
		if err := json.Unmarshal([]byte(text), &pod); err != nil {
			t.Fatal(err)
		}
		if got := hasOversizedQuantity("", pod); got != want {
			t.Errorf("hasEndless(%s) = %t, want %t", text, got, want)
		}
	}
}

// This finds quantity fields that a newer Kubernetes or operator release adds.
func TestEveryQuantityFieldIsChecked(t *testing.T) {
	t.Parallel()
	found, seen := map[string]bool{}, map[reflect.Type]bool{}
	var walk func(reflect.Type)
	walk = func(in reflect.Type) {
		for in.Kind() == reflect.Pointer || in.Kind() == reflect.Slice {
			in = in.Elem()
		}
		if in.Kind() != reflect.Struct || seen[in] {
			return
		}
		seen[in] = true
		for field := range in.Fields() {
			of := field.Type
			if of.Kind() == reflect.Pointer || of.Kind() == reflect.Map {
				of = of.Elem()
			}
			if of == reflect.TypeFor[resource.Quantity]() {
				name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
				found[name] = true
				continue
			}
			walk(field.Type)
		}
	}
	walk(reflect.TypeFor[corev1.PodSpec]())
	walk(reflect.TypeFor[mysqlv1.MySQLClusterSpec]())
	var names []string
	for name := range found {
		names = append(names, name)
	}
	slices.Sort(names)
	if diff := cmp.Diff(names, quantityFields()); diff != "" {
		t.Errorf("fields with quantities (-types +looked at):\n%s", diff)
	}
}
