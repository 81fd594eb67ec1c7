// SPDX-License-Identifier: Apache-2.0

package catalog

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"go.yaml.in/yaml/v3"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/bake"
)

// Renderer renders a catalog.
type Renderer struct {
	OPM      string   // path of the binary
	Template string   // file
	Icon     string   // an SVG, for the package
	Released string   // directory with the bundle of each release, in a directory named by its version
	Bundle   string   // directory with the next release's bundle; if empty, only releases are offered
	Image    string   // repository in which bundles are published; the template's own when empty
	Arches   []string // of the bundles' images
	Promoted bool     // offer every candidate in all channels, to test the catalog before the promotions
	Only     string   // if set, offer only this version, from Bundle, for a registry that has no other
}

// Render returns the catalog as YAML.
func (r Renderer) Render(ctx context.Context) ([]byte, error) {
	work, err := os.MkdirTemp("", "catalog-")
	if err != nil {
		return nil, fmt.Errorf("create work directory: %w", err)
	}
	defer func() { _ = os.RemoveAll(work) }()
	address, stop, err := serve(ctx)
	if err != nil {
		return nil, err
	}
	defer stop()

	t, err := r.template()
	if err != nil {
		return nil, err
	}
	var published []string // pairs of local and published names
	for _, bundle := range t.of(schemaBundle) {
		local, public, err := r.push(ctx, text(bundle, "image"), address, work)
		if err != nil {
			return nil, err
		}
		field(bundle, "image").Value = local
		published = append(published, local, public)
	}
	file := filepath.Join(work, "template.yaml")
	if err := t.write(file); err != nil {
		return nil, err
	}
	catalog, err := r.run(ctx, file, work)
	if err != nil {
		return nil, err
	}
	return []byte(strings.NewReplacer(published...).Replace(string(catalog))), nil
}

// template returns the template with the icon and the releases that this catalog offers.
func (r Renderer) template() (*template, error) {
	t, err := readTemplate(r.Template)
	if err != nil {
		return nil, err
	}
	if r.Bundle == "" {
		t.withhold(r.isReleased)
	}
	if r.Promoted {
		if err := t.promoteCandidates(); err != nil {
			return nil, err
		}
	}
	if r.Only != "" {
		t.withhold(func(version string) bool { return version == r.Only })
		t.entries.Content = slices.DeleteFunc(t.entries.Content, func(n *yaml.Node) bool { return text(n, "schema") == schemaDeprecations })
	}
	return t, r.addIcon(t)
}

// serve starts an in-memory registry on the loopback interface.
func serve(ctx context.Context) (address string, stop func(), err error) {
	var config net.ListenConfig
	listener, err := config.Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, fmt.Errorf("open registry: %w", err)
	}
	const headerTimeout = 10 * time.Second
	server := &http.Server{Handler: registry.New(registry.Logger(log.New(io.Discard, "", 0))), ReadHeaderTimeout: headerTimeout}
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = server.Serve(listener) // always returns an error after Close
	}()
	return listener.Addr().String(), func() { _ = server.Close(); <-done }, nil
}

// addIcon adds the icon to the package, which consoles show before anything is installed.
func (r Renderer) addIcon(t *template) error {
	icon, err := os.ReadFile(r.Icon)
	if err != nil {
		return fmt.Errorf("read icon: %w", err)
	}
	value, err := node(map[string]string{"base64data": base64.StdEncoding.EncodeToString(icon), "mediatype": "image/svg+xml"})
	if err != nil {
		return err
	}
	for _, pkg := range t.of(schemaPackage) {
		pkg.Content = append(pkg.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: "icon"}, value)
	}
	return nil
}

// push pushes the bundle that the template calls image to the local registry. It returns the local name, and the
// published name with the digest.
func (r Renderer) push(ctx context.Context, image, address, work string) (local, public string, err error) {
	tag, err := name.NewTag(image, name.StrictValidation)
	if err != nil {
		return "", "", fmt.Errorf("parse image of a bundle: %w", err)
	}
	files, err := bake.Bundle(r.bundleDir(strings.TrimPrefix(tag.TagStr(), "v")), r.Arches)
	if err != nil {
		return "", "", fmt.Errorf("read bundle %s: %w", tag.TagStr(), err)
	}
	index, err := files.Index(work)
	if err != nil {
		return "", "", err
	}
	target, err := name.NewTag(address + "/" + tag.RepositoryStr() + ":" + tag.TagStr())
	if err != nil {
		return "", "", fmt.Errorf("name bundle on loopback: %w", err)
	}
	if err := remote.WriteIndex(target, index, remote.WithContext(ctx)); err != nil {
		return "", "", fmt.Errorf("push bundle: %w", err)
	}
	digest, err := index.Digest()
	if err != nil {
		return "", "", fmt.Errorf("read digest: %w", err)
	}
	repository := strings.TrimSuffix(image, ":"+tag.TagStr())
	if r.Image != "" {
		repository = r.Image
	}
	return target.String(), repository + "@" + digest.String(), nil
}

// bundleDir returns the directory of a version's bundle.
func (r Renderer) bundleDir(version string) string {
	if r.isReleased(version) && version != r.Only {
		return filepath.Join(r.Released, version)
	}
	return r.Bundle
}

func (r Renderer) isReleased(version string) bool {
	_, err := os.Stat(filepath.Join(r.Released, version))
	return err == nil
}

// run renders a template with opm. opm gets a separate home directory with a signature policy, without which it pulls
// no images.
func (r Renderer) run(ctx context.Context, file, work string) ([]byte, error) {
	settings := filepath.Join(work, ".config", "containers")
	if err := os.MkdirAll(settings, 0o755); err != nil {
		return nil, fmt.Errorf("create home of opm: %w", err)
	}
	if err := os.WriteFile(filepath.Join(settings, "policy.json"), []byte(`{"default":[{"type":"insecureAcceptAnything"}]}`), 0o644); err != nil {
		return nil, fmt.Errorf("write policy of opm: %w", err)
	}
	cmd := exec.CommandContext(ctx, r.OPM, "alpha", "render-template", "basic", file, "--use-http", "-o", "yaml",
		"--migrate-level", "bundle-object-to-csv-metadata")
	cmd.Env = append(os.Environ(), "HOME="+work, "XDG_CONFIG_HOME="+filepath.Join(work, ".config"), "TMPDIR="+work)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	catalog, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("render template: %w: %s", err, stderr.Bytes())
	}
	return catalog, nil
}
