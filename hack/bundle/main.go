// SPDX-License-Identifier: Apache-2.0

package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"sigs.k8s.io/yaml"
)

// options are the paths and values that the command needs in addition to the manifests.
type options struct {
	dir        string // the bundle
	dockerfile string // the bundle's Dockerfile
	base       string // the hand-written ClusterServiceVersion
	icon       string // an SVG
	builder    string // version of operator-sdk
	openshift  string // versions of OpenShift whose catalogs may show the bundle
}

func main() {
	var o options
	flag.StringVar(&o.dir, "dir", "bundle", "directory of the bundle")
	flag.StringVar(&o.dockerfile, "dockerfile", "bundle.Dockerfile", "Dockerfile of the bundle")
	flag.StringVar(&o.base, "base", "", "ClusterServiceVersion written by hand")
	flag.StringVar(&o.icon, "icon", "", "icon, an SVG")
	flag.StringVar(&o.builder, "builder", "", "version of operator-sdk")
	flag.StringVar(&o.openshift, "openshift", "", "versions of OpenShift whose catalogs may show the bundle, for example v4.16")
	flag.Parse()
	if err := o.finish(); err != nil {
		fmt.Fprintln(os.Stderr, "bundle:", err)
		os.Exit(1)
	}
}

// finish rewrites the bundle's files in place.
func (o options) finish() error {
	extras, err := o.extras()
	if err != nil {
		return err
	}
	files, err := filepath.Glob(filepath.Join(o.dir, "manifests", "*.yaml"))
	if err != nil {
		return fmt.Errorf("list manifests: %w", err)
	}
	if len(files) == 0 {
		return fmt.Errorf("%s holds no manifests", o.dir)
	}
	for _, file := range files {
		if err := rewrite(file, extras); err != nil {
			return fmt.Errorf("finish %s: %w", file, err)
		}
	}
	for file, line := range map[string]string{
		o.dockerfile: "LABEL " + openShiftVersions + "=" + o.openshift + "\n",
		filepath.Join(o.dir, "metadata", "annotations.yaml"): "  " + openShiftVersions + ": " + o.openshift + "\n",
	} {
		if err := o.label(file, line); err != nil {
			return fmt.Errorf("finish %s: %w", file, err)
		}
	}
	return nil
}

// openShiftVersions is read by OpenShift's pipelines, from the annotations and from the image's labels.
const openShiftVersions = "com.redhat.openshift.versions"

// label sets the generator's version, which is unknown when it is built from the module proxy, and appends a line.
func (o options) label(file, line string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	named := strings.ReplaceAll(string(text), unknownBuilder, "operator-sdk-"+o.builder)
	if !strings.HasSuffix(named, "\n") {
		named += "\n"
	}
	return os.WriteFile(file, []byte(named+line), 0o644)
}

func (o options) extras() (extras, error) {
	text, err := os.ReadFile(o.base)
	if err != nil {
		return extras{}, fmt.Errorf("read base: %w", err)
	}
	var base struct {
		Metadata struct {
			Annotations map[string]string `json:"annotations"`
		} `json:"metadata"`
	}
	if err := yaml.Unmarshal(text, &base); err != nil {
		return extras{}, fmt.Errorf("parse base: %w", err)
	}
	icon, err := os.ReadFile(o.icon)
	if err != nil {
		return extras{}, fmt.Errorf("read icon: %w", err)
	}
	return extras{createdAt: base.Metadata.Annotations["createdAt"], icon: icon, builder: o.builder}, nil
}

// rewrite finishes one manifest, or removes it.
func rewrite(file string, more extras) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	text, err = finishManifest(text, more)
	if err != nil {
		return err
	}
	if text == nil {
		return os.Remove(file)
	}
	return os.WriteFile(file, text, 0o644)
}
