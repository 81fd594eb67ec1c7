// SPDX-License-Identifier: Apache-2.0

package conversion

import (
	"encoding/json"
	"math/rand" //nolint:depguard // randfill takes a source of this package
	"os"
	"testing"

	"k8s.io/apimachinery/pkg/api/apitesting/fuzzer"
	"k8s.io/apimachinery/pkg/api/resource"
	metafuzzer "k8s.io/apimachinery/pkg/apis/meta/fuzzer"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"sigs.k8s.io/randfill"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1alpha1 "github.com/keelson-dev/mysql-operator/api/v1alpha1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// rounds is how many objects of each version are tried.
const rounds = 500

// newFiller fills objects with anything that JSON can hold.
func newFiller() *randfill.Filler {
	own := func(serializer.CodecFactory) []any {
		return []any{
			func(q *resource.Quantity, c randfill.Continue) {
				*q = *resource.NewQuantity(int64(c.Uint64()>>1), resource.BinarySI)
			},
			func(r *runtime.RawExtension, c randfill.Continue) {
				r.Raw, r.Object = []byte(`{"hostname":"`+string(rune('a'+c.Intn(26)))+`"}`), nil
			},
		}
	}
	return fuzzer.FuzzerFor(fuzzer.MergeFuzzerFuncs(metafuzzer.Funcs, own), rand.NewSource(1), serializer.NewCodecFactory(runtime.NewScheme()))
}

func TestAnyClusterSurvivesAFlatClient(t *testing.T) {
	filler := newFiller()
	for range rounds {
		in := &mysqlv1.MySQLCluster{}
		filler.Fill(in)
		in.Kind, in.APIVersion = "", "" // the webhook server's
		mustSurvive(t, in)
		if t.Failed() {
			return
		}
	}
}

func mustSurvive(t *testing.T, in *mysqlv1.MySQLCluster) {
	t.Helper()
	before := in.DeepCopy()
	view := toFlat(t, in)
	mustEqual(t, "v1 → v1alpha1 → v1", before, fromFlat(t, view))
	mustEqual(t, "the object that was converted", before, in)
}

func TestAnyFlatClusterSurvivesStorage(t *testing.T) {
	filler := newFiller()
	for range rounds {
		in := &mysqlv1alpha1.MySQLCluster{}
		filler.Fill(in)
		in.Kind, in.APIVersion = "", ""
		in.Status.V1 = nil // of a cluster that is new
		mustSurviveStorage(t, in)
		if t.Failed() {
			return
		}
	}
}

// mustSurviveStorage checks that what a client wrote is read back. The rest of the status is computed.
func mustSurviveStorage(t *testing.T, in *mysqlv1alpha1.MySQLCluster) {
	t.Helper()
	stored := fromFlat(t, in)
	view := toFlat(t, stored)
	mustEqual(t, "what is stored after the next write", stored, fromFlat(t, view))
	delete(view.Annotations, naming.AnnotationV1Spec)
	view.Status.V1, view.Status.Phase = nil, in.Status.Phase
	mustEqual(t, "v1alpha1 → v1 → v1alpha1", in, view)
}

// FuzzMySQLCluster reads arbitrary text as a cluster of both versions. The seeds are typical manifests.
func FuzzMySQLCluster(f *testing.F) {
	for _, name := range []string{"mysql_v1_mysqlcluster.yaml", "mysql_v1alpha1_mysqlcluster.yaml"} {
		text, err := os.ReadFile("../../../config/samples/" + name)
		if err != nil {
			f.Fatal(err)
		}
		if text, err = yaml.YAMLToJSON(text); err != nil {
			f.Fatal(err)
		}
		f.Add(text)
	}
	whole, err := json.Marshal(fullCluster())
	if err != nil {
		f.Fatal(err)
	}
	f.Add(whole)
	f.Fuzz(func(t *testing.T, text []byte) {
		cluster, flat := &mysqlv1.MySQLCluster{}, &mysqlv1alpha1.MySQLCluster{}
		if json.Unmarshal(text, cluster) == nil {
			cluster.Kind, cluster.APIVersion = "", ""
			delete(cluster.Annotations, naming.AnnotationV1Spec) // exists in v1alpha1 only
			mustSurvive(t, cluster)
		}
		if json.Unmarshal(text, flat) == nil {
			flat.Kind, flat.APIVersion, flat.Status.V1 = "", "", nil
			delete(flat.Annotations, naming.AnnotationV1Spec)
			delete(flat.Annotations, naming.AnnotationV1Alpha1Backup) // exists in v1 only
			mustSurviveStorage(t, flat)
		}
	})
}
