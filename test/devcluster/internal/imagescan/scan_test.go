// SPDX-License-Identifier: Apache-2.0

package imagescan

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/image"
)

// scan scans an index with a clean amd64 image and a changed arm64 image, and returns the directory of executables.
func scan(t *testing.T, change func(*image.Image)) (string, error) {
	t.Helper()
	var images []v1.Image
	for _, arch := range []string{"amd64", "arm64"} {
		i := image.Image{
			Platform: image.Platform{OS: "linux", Arch: arch}, Work: t.TempDir(), Compressor: image.Gzip,
			Config: v1.Config{User: "65532:65532", Entrypoint: []string{"/manager"}, Env: []string{"PATH=/bin"}},
			Entries: []image.Entry{
				{Name: "manager", Mode: 0o755, Content: []byte(arch + rootsModule)},
				{Name: "tmp", Mode: fs.ModeDir | fs.ModeSticky | 0o777},
			},
		}
		if arch == "arm64" {
			change(&i)
		}
		built, err := i.Build()
		if err != nil {
			t.Fatal(err)
		}
		images = append(images, built)
	}
	index, err := image.Index(images)
	if err != nil {
		t.Fatal(err)
	}
	out := t.TempDir()
	return out, Scan(index, out)
}

func TestScanExtractsExecutableOfEveryPlatform(t *testing.T) {
	t.Parallel()
	out, err := scan(t, func(*image.Image) {})
	if err != nil {
		t.Fatal(err)
	}
	for _, arch := range []string{"amd64", "arm64"} {
		if got, err := os.ReadFile(filepath.Join(out, "linux-"+arch+"-1-manager")); err != nil || string(got) != arch+rootsModule {
			t.Errorf("the executable of %s is %q, %v", arch, got, err)
		}
	}
}

func TestScanRejectsUnsafeImage(t *testing.T) {
	t.Parallel()
	with := func(e image.Entry) func(*image.Image) {
		return func(i *image.Image) { i.Entries = image.Put(i.Entries, e) }
	}
	key := []byte("PRIVATE KEY-----\n" + strings.Repeat("A", 64))
	for want, change := range map[string]func(*image.Image){
		`the user is ""`:                    func(i *image.Image) { i.Config.User = "" },
		`the user is "0:0"`:                 func(i *image.Image) { i.Config.User = "0:0" },
		`the user is "nonroot"`:             func(i *image.Image) { i.Config.User = "nonroot" },
		"the environment variable GH_TOKEN": func(i *image.Image) { i.Config.Env = []string{"GH_TOKEN=x"} },
		"there is no executable":            with(image.Entry{Name: "manager", Mode: 0o644}),
		"there are no CA certificates":      with(image.Entry{Name: "manager", Mode: 0o755}),
		"/manager is setuid":                with(image.Entry{Name: "manager", Mode: fs.ModeSetuid | 0o755}),
		"/manager is not owned by root":     with(image.Entry{Name: "manager", Mode: 0o755, UID: 65532}),
		"/manager is not readable":          with(image.Entry{Name: "manager", Mode: 0o750}),
		"/tmp is writable":                  with(image.Entry{Name: "tmp", Mode: fs.ModeDir | 0o777}),
		"/sh is an executable":              with(image.Entry{Name: "sh", Mode: 0o755}),
		"/lib.so is an executable":          with(image.Entry{Name: "lib.so", Mode: 0o644, Content: []byte("\x7fELF")}),
		"/link is neither":                  with(image.Entry{Name: "link", Mode: 0o777, Link: "manager"}),
		"/tls.key contains a private key":   with(image.Entry{Name: "tls.key", Mode: 0o644, Content: key}),
	} {
		if _, err := scan(t, change); !errors.Is(err, ErrFindings) || !strings.Contains(err.Error(), "linux-arm64: "+want) {
			t.Errorf("got %v, want the finding %q", err, want)
		}
	}
}
