// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"path/filepath"
	"testing"

	"k8s.io/apimachinery/pkg/api/validation"
	"sigs.k8s.io/yaml"
)

// kubectl apply without --server-side stores the whole object in an annotation.
func TestEachCRDFitsTheAnnotationOfKubectlApply(t *testing.T) {
	const reserve = 4096 // for the conversion webhook, and for the labels and annotations of installers
	files, err := filepath.Glob("../../../config/crd/bases/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no CRDs: %v", err)
	}
	for _, file := range files {
		text, err := yaml.YAMLToJSON(read(t, "config/crd/bases/"+filepath.Base(file)))
		if limit := validation.TotalAnnotationSizeLimitB - reserve; err != nil || len(text) > limit {
			t.Errorf("%s has %d bytes, want at most %d (%v); shorten its descriptions", filepath.Base(file), len(text), limit, err)
		}
	}
}
