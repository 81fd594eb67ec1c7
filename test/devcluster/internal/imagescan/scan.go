// SPDX-License-Identifier: Apache-2.0

package imagescan

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
)

// ErrFindings means that an image violates a rule.
var ErrFindings = errors.New("the image has findings")

// scanner collects the results for one image.
type scanner struct {
	out         string // the directory for executables
	platform    string
	entrypoint  string
	executables int
	roots       bool // a file provides the public CAs
	findings    []string
}

// Scan checks the image of every platform in an index, and writes their executables to the directory out.
func Scan(index v1.ImageIndex, out string) error {
	images, err := partial.FindImages(index, func(v1.Descriptor) bool { return true })
	if err != nil {
		return fmt.Errorf("list images: %w", err)
	}
	if len(images) == 0 {
		return errors.New("the index contains no image")
	}
	var findings []string
	for _, img := range images {
		s := &scanner{out: out}
		if err := s.image(img); err != nil {
			return err
		}
		for _, finding := range s.findings {
			findings = append(findings, s.platform+": "+finding)
		}
	}
	if len(findings) > 0 {
		return fmt.Errorf("%w:\n%s", ErrFindings, strings.Join(findings, "\n"))
	}
	return nil
}

// image reads each layer separately, because a file that a later layer deletes is still distributed.
func (s *scanner) image(img v1.Image) error {
	config, err := img.ConfigFile()
	if err != nil {
		return fmt.Errorf("read image configuration: %w", err)
	}
	s.platform, s.findings = config.OS+"-"+config.Architecture, checkConfig(config.Config)
	if len(config.Config.Entrypoint) > 0 {
		s.entrypoint = config.Config.Entrypoint[0]
	}
	layers, err := img.Layers()
	if err != nil {
		return fmt.Errorf("list layers: %w", err)
	}
	for _, layer := range layers {
		if err := s.layer(layer); err != nil {
			return fmt.Errorf("scan layer: %w", err)
		}
	}
	if s.executables == 0 {
		s.findings = append(s.findings, "there is no executable")
	}
	if !s.roots {
		s.findings = append(s.findings, "there are no CA certificates, so no public TLS server can be verified")
	}
	return nil
}

func (s *scanner) layer(layer v1.Layer) error {
	content, err := layer.Uncompressed()
	if err != nil {
		return err
	}
	defer func() { _ = content.Close() }()
	for files := tar.NewReader(content); ; {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := s.file(header, files); err != nil {
			return fmt.Errorf("scan %s: %w", header.Name, err)
		}
	}
}

func (s *scanner) file(h *tar.Header, r io.Reader) error {
	content, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	name, problems, executable := path.Join("/", h.Name), checkMode(h), isExecutable(h, content)
	s.roots = s.roots || hasRoots(name, content)
	if hasPrivateKey(content) {
		problems = append(problems, "contains a private key")
	}
	if executable && name != s.entrypoint {
		problems = append(problems, "is an executable other than the entrypoint")
	}
	for _, problem := range problems {
		s.findings = append(s.findings, name+" "+problem)
	}
	if !executable {
		return nil
	}
	s.executables++
	return os.WriteFile(filepath.Join(s.out, fmt.Sprintf("%s-%d-%s", s.platform, s.executables, path.Base(name))), content, 0o600)
}
