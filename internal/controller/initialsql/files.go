// SPDX-License-Identifier: Apache-2.0

package initialsql

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// +kubebuilder:rbac:groups="",resources=configmaps;secrets,verbs=get

// unsupported matches the other files that the MySQL image runs. Ignoring them would leave the database incomplete.
var unsupported = regexp.MustCompile(`\.(sh|sql\.(bz2|xz|zst))$`)

// readFiles returns the files in the order in which they run. Of two with one name, the ConfigMap's comes first.
func readFiles(ctx context.Context, reader client.Reader, namespace string, spec *mysqlv1.InitialSQL) (files []*wire.InitialSQLFile, _ error) {
	for _, source := range []struct {
		kind   string
		ref    *mysqlv1.ObjectReference
		object client.Object
	}{{"ConfigMap", spec.ConfigMapRef, &corev1.ConfigMap{}}, {"Secret", spec.SecretRef, &corev1.Secret{}}} {
		if source.ref == nil {
			continue
		}
		if err := reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: source.ref.Name}, source.object); err != nil {
			return nil, fmt.Errorf("get %s %s: %w", source.kind, source.ref.Name, err)
		}
		found, err := filesOf(source.object)
		if err != nil {
			return nil, fmt.Errorf("%s %s: %w", source.kind, source.ref.Name, err)
		}
		if len(found) == 0 {
			return nil, fmt.Errorf("%s %s has no key that ends in .sql or .sql.gz", source.kind, source.ref.Name)
		}
		files = append(files, found...)
	}
	slices.SortStableFunc(files, func(a, b *wire.InitialSQLFile) int { return strings.Compare(a.GetName(), b.GetName()) })
	return files, nil
}

func filesOf(object client.Object) (files []*wire.InitialSQLFile, _ error) {
	data, confidential := map[string][]byte{}, false
	switch source := object.(type) {
	case *corev1.Secret:
		data, confidential = source.Data, true
	case *corev1.ConfigMap:
		maps.Copy(data, source.BinaryData)
		for key, text := range source.Data {
			data[key] = []byte(text)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(data)) {
		if unsupported.MatchString(key) {
			return nil, fmt.Errorf("the operator cannot run %s; remove it, or convert it to .sql or .sql.gz", key)
		}
		if strings.HasSuffix(strings.TrimSuffix(key, ".gz"), ".sql") {
			files = append(files, &wire.InitialSQLFile{Name: key, Content: data[key], Confidential: confidential})
		}
	}
	return files, nil
}
