// SPDX-License-Identifier: Apache-2.0

package main

import (
	"embed"
	"fmt"
	"os"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// handWritten are the chart files that are not generated. The all: prefix includes _helpers.tpl.
//
//go:embed all:files
var handWritten embed.FS

// finish writes the chart from the adapted scaffold and the handwritten files.
func finish(scaffold, chart, manifests, release string) error {
	objects, err := readObjects(manifests)
	if err != nil {
		return err
	}
	files, err := readFiles(os.DirFS(scaffold), ".")
	if err != nil {
		return fmt.Errorf("read scaffold: %w", err)
	}
	replicas, err := replicasOf(objects)
	if err != nil {
		return err
	}
	if err := adapt(files, edits(replicas, release)); err != nil {
		return err
	}
	own, err := readFiles(handWritten, "files")
	if err != nil {
		return fmt.Errorf("read handwritten files: %w", err)
	}
	values := strings.NewReplacer("@VERSION@", release, "@KUBERNETES@", version.OldestKubernetes)
	for name, text := range own {
		files[name] = values.Replace(text)
	}
	if err := os.RemoveAll(chart); err != nil {
		return fmt.Errorf("remove old chart: %w", err)
	}
	return writeFiles(chart, files)
}

// adapt changes the files of the scaffold.
func adapt(files map[string]string, edits []edit) error {
	for _, e := range edits {
		if strings.Count(files[e.file], e.old) != 1 {
			return fmt.Errorf("%s of the scaffold does not contain %q exactly once: kubebuilder's output has changed, so update hack/chart. The edit is needed because %s", e.file, e.old, e.why)
		}
		files[e.file] = strings.Replace(files[e.file], e.old, e.replacement, 1)
	}
	values, err := withoutSections(files["values.yaml"], unusedSections())
	if err != nil {
		return err
	}
	files["values.yaml"] = values
	for name, text := range files {
		if !strings.HasPrefix(name, "templates/") {
			continue
		}
		left, err := settle(fixed().Replace(text), knownConditions())
		if err != nil {
			return fmt.Errorf("settle conditions of %s: %w", name, err)
		}
		files[name] = left
	}
	return nil
}
