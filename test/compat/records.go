// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

const (
	recordsDir    = "test/compat/testdata"
	factsFile     = "surface.txt"
	manifestsFile = "manifests.json"
)

// Record is the frozen surface of a release.
type Record struct {
	Release   string
	Facts     []string
	Manifests []Manifest
}

// Records returns the records in a checkout. It is an error if there is none.
func Records(tree fs.FS) ([]Record, error) {
	names, err := glob(tree, path.Join(recordsDir, "*", factsFile))
	if err != nil {
		return nil, err
	}
	var records []Record
	for _, name := range names {
		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return nil, fmt.Errorf("read record: %w", err)
		}
		r := Record{Release: path.Base(path.Dir(name)), Facts: strings.Split(strings.TrimSpace(string(text)), "\n")}
		if err := readYAML(tree, path.Join(path.Dir(name), manifestsFile), &r.Manifests); err != nil {
			return nil, err
		}
		records = append(records, r)
	}
	return records, nil
}

// WithPrefix returns the facts of one kind.
func (r Record) WithPrefix(prefix string) []string {
	return slices.DeleteFunc(slices.Clone(r.Facts), func(fact string) bool { return !strings.HasPrefix(fact, prefix) })
}

// Write stores the record in a directory.
func (r Record) Write(dir string) error {
	manifests, err := json.MarshalIndent(r.Manifests, "", "  ")
	if err != nil {
		return fmt.Errorf("encode manifests: %w", err)
	}
	facts := strings.Join(slices.Sorted(slices.Values(r.Facts)), "\n") + "\n"
	if err := errors.Join(
		os.MkdirAll(dir, 0o755),
		os.WriteFile(filepath.Join(dir, factsFile), []byte(facts), 0o644),
		os.WriteFile(filepath.Join(dir, manifestsFile), append(manifests, '\n'), 0o644),
	); err != nil {
		return fmt.Errorf("write record: %w", err)
	}
	return nil
}
