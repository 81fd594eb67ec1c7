// SPDX-License-Identifier: Apache-2.0

package bake

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func catalogDir(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	// A checkout's umask may be anything.
	if err := os.WriteFile(filepath.Join(dir, "catalog.yaml"), []byte("schema: olm.package\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestCatalogIsReadableByAnyUser(t *testing.T) {
	t.Parallel()
	files, err := Catalog(catalogDir(t), []string{"amd64", "arm64"})
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]fs.FileMode{}
	for _, entry := range files.Entries {
		got[entry.Name] = entry.Mode
	}
	want := map[string]fs.FileMode{"configs": fs.ModeDir | 0o755, "configs/catalog.yaml": 0o644}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("files mismatch (-want +got):\n%s", diff)
	}
	if files.Config.Labels[catalogLabel] != "/configs" || len(files.Config.Entrypoint) != 0 {
		t.Errorf("want the label of the catalog and no program, got %+v", files.Config)
	}
}

// Published catalogs name a bundle by digest, so no toolchain or library may change the image of a released bundle.
func TestReleasedBundleKeepsItsDigest(t *testing.T) {
	t.Parallel()
	const published = "sha256:487fcd4894248f96e4a35aae857239cef25ed398bac910b43a39b76ece7c0025"
	files, err := Bundle("../../../olm/bundles/0.5.0", []string{"amd64", "arm64"})
	if err != nil {
		t.Fatal(err)
	}
	index, err := files.Index(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if digest, err := index.Digest(); err != nil || digest.String() != published {
		t.Errorf("the bundle of 0.5.0 has the digest %s (%v), want %s", digest, err, published)
	}
}
