// SPDX-License-Identifier: Apache-2.0

package publish

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// After a release and its promotion, every image in the catalog can be pulled, and the promotion has changed no
// released image.
func TestWorkflowsPublish(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.workflow(t, "release.yaml")
	s.workflow(t, "catalog.yaml")
	released := s.released(t)
	first := s.catalog(t)
	s.checkComplete(t, first)

	s.workflow(t, "promote.yaml")
	s.workflow(t, "catalog.yaml")
	second := s.catalog(t)
	s.checkComplete(t, second)
	if first == second {
		t.Error("the promotion did not reach the catalog")
	}
	if diff := cmp.Diff(released, s.released(t)); diff != "" {
		t.Errorf("the promotion changed what was released (-before +after):\n%s", diff)
	}
}

// checkComplete verifies that each published bundle has an operator image and is in the catalog with the same digest.
// It pulls the catalog's images from the test registry.
func (s *site) checkComplete(t *testing.T, catalog string) {
	t.Helper()
	released, found := s.released(t), 0
	for tag, digest := range released {
		version, isBundle := strings.CutPrefix(tag, bundles+":")
		if !isBundle {
			continue
		}
		found++
		if released[operators+":"+version] == "" {
			t.Errorf("the operator's image %s is not published: is it in RELEASED of make/olm.mk?", version)
		}
		if !strings.Contains(catalog, "/"+bundles+"@"+digest) {
			t.Errorf("the catalog does not name the bundle %s that is published, %s", version, digest)
		}
	}
	if found < 2 {
		t.Errorf("%d bundles are published, want this release and an earlier one", found)
	}
	for _, image := range named.FindAllStringSubmatch(catalog, -1) {
		if strings.HasPrefix(image[1], s.registry) {
			pull(t, image[1])
		}
	}
}
