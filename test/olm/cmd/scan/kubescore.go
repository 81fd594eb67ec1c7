// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"slices"

	"sigs.k8s.io/yaml"
)

// gradeOK is the grade of a check that passed. Warnings and critical findings have lower grades.
const gradeOK = 10

// scoredObject is an element of kube-score's JSON report.
type scoredObject struct {
	Type struct {
		Kind string `json:"kind"`
	} `json:"type_meta"`
	Metadata struct {
		Name string `json:"name"`
	} `json:"object_meta"`
	Checks []struct {
		Check struct {
			ID string `json:"id"`
		} `json:"check"`
		Grade    int  `json:"grade"`
		Skipped  bool `json:"skipped"`
		Comments []struct {
			Summary string `json:"summary"`
		} `json:"comments"`
	} `json:"checks"`
}

// kubeScore returns the findings of kube-score. Its ignore annotations are disabled, so that all exceptions are in one
// file.
func kubeScore(ctx context.Context, tool string, b *bundle) ([]string, error) {
	documents := slices.Clone(b.others)
	for _, d := range b.deployments {
		text, err := yaml.Marshal(d)
		if err != nil {
			return nil, fmt.Errorf("encode Deployment %s: %w", d.Name, err)
		}
		documents = append(documents, text)
	}
	cmd := exec.CommandContext(ctx, tool, "score", "--output-format=json", "--kubernetes-version=v1.37",
		"--disable-ignore-checks-annotations", "--enable-optional-test=container-ports-check", "-")
	cmd.Stdin = bytes.NewReader(bytes.Join(documents, []byte("\n---\n")))
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	// kube-score exits with 1 both for findings and for errors, so only its report distinguishes them.
	report, runErr := cmd.Output()
	findings, err := parseScores(report)
	if err != nil {
		return nil, fmt.Errorf("run kube-score: %w: %s", errors.Join(runErr, err), stderr.Bytes())
	}
	return findings, nil
}

func parseScores(report []byte) ([]string, error) {
	var objects []scoredObject
	if err := json.Unmarshal(report, &objects); err != nil {
		return nil, fmt.Errorf("parse report: %w", err)
	}
	var findings []string
	for _, object := range objects {
		for _, c := range object.Checks {
			if c.Skipped || c.Grade >= gradeOK {
				continue
			}
			name := fmt.Sprintf("kube-score %s/%s %s", object.Type.Kind, object.Metadata.Name, c.Check.ID)
			if len(c.Comments) == 0 {
				findings = append(findings, name)
			}
			for _, comment := range c.Comments {
				findings = append(findings, name+": "+comment.Summary)
			}
		}
	}
	return findings, nil
}
