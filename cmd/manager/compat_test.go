// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"errors"
	"flag"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/compat"
)

func earlierReleases(t *testing.T) []compat.Record {
	t.Helper()
	records, err := compat.Records(os.DirFS("../.."))
	if err != nil {
		t.Fatal(err)
	}
	return records
}

func TestFlagsOfEarlierReleasesParse(t *testing.T) {
	// The keys are types, and the names of flags that have a type of their own.
	values := map[string]string{
		"bool": "true", "string": "text", "int": "1", "uint": "1", "float": "1.5", "duration": "1s",
		"--zap-encoder": "json", "--zap-log-level": "debug", "--zap-stacktrace-level": "error", "--zap-time-encoding": "epoch",
	}
	for _, r := range earlierReleases(t) {
		arguments := map[string][]string{}
		for _, fact := range r.WithPrefix(compat.ManagerPrefix) {
			words := strings.Fields(fact)[1:]
			if len(words) > 1 {
				arguments[words[0]] = append(arguments[words[0]], words[1]+"="+cmp.Or(values[words[1]], values[words[2]]))
			} else if words[0] != "version" && !slices.ContainsFunc(commands(), func(c command) bool { return c.name == words[0] }) {
				t.Errorf("manager %s of release %s was removed", words[0], r.Release)
			}
		}
		for name, flags := range arguments {
			// Parsing reaches -h only if every flag before it is valid, and the command then does not run.
			if err := dispatch(commands(), io.Discard, slices.Concat([]string{name}, flags, []string{"-h"})); !errors.Is(err, flag.ErrHelp) {
				t.Errorf("manager %s rejects the flags of release %s: %v", name, r.Release, err)
			}
		}
	}
}

func TestManifestsOfEarlierReleasesAreAdmitted(t *testing.T) {
	admin, namespace := server.Client(t), server.Namespace(t)
	defer startWebhooks(t, admin)()
	// The webhooks fail open, so nothing is validated until the API server reaches them.
	gomega.NewWithT(t).Eventually(func(g gomega.Gomega) {
		trial := newCluster(namespace, "trial")
		g.Expect(admin.Create(t.Context(), trial, client.DryRunAll)).To(gomega.Succeed())
		g.Expect(trial.Annotations).To(gomega.HaveKey(naming.AnnotationCreatedBy))
		trial = newCluster(namespace, "trial")
		trial.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1Mi")}
		g.Expect(admin.Create(t.Context(), trial, client.DryRunAll)).To(gomega.MatchError(gomega.ContainSubstring("of memory")))
		g.Expect(admin.Create(t.Context(), flat(t, namespace, "9.7.4"), client.DryRunAll)).To(gomega.Succeed())
	}, time.Minute).Should(gomega.Succeed())

	for _, r := range earlierReleases(t) {
		for _, m := range r.Manifests {
			t.Run(r.Release+"/"+m.Source, func(t *testing.T) {
				object := &unstructured.Unstructured{Object: m.Object}
				object.SetNamespace(namespace)
				// A dry run passes through defaulting, validation and conversion to the storage version and back.
				if err := admin.Create(t.Context(), object, client.DryRunAll, client.FieldValidation("Strict")); err != nil {
					t.Fatal(err)
				}
				if want, got := asYAML(t, m.Defaulted), asYAML(t, object.Object["spec"]); got != want {
					t.Errorf("the spec is now\n%s\nbut was\n%s", got, want)
				}
			})
		}
	}
}

func asYAML(t *testing.T, value any) string {
	t.Helper()
	text, err := yaml.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
