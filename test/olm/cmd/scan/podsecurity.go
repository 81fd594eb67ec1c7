// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"
)

// podSecurity returns the violations of the restricted Pod Security Standard, as the API server would report them.
func podSecurity(deployments []appsv1.Deployment) ([]string, error) {
	evaluator, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	if err != nil {
		return nil, fmt.Errorf("load Pod Security Standards: %w", err)
	}
	restricted := api.LevelVersion{Level: api.LevelRestricted, Version: api.LatestVersion()}
	var findings []string
	for _, d := range deployments {
		for _, result := range evaluator.EvaluatePod(restricted, &d.Spec.Template.ObjectMeta, &d.Spec.Template.Spec) {
			if !result.Allowed {
				findings = append(findings, fmt.Sprintf("pod-security Deployment/%s %s: %s", d.Name, result.ForbiddenReason, result.ForbiddenDetail))
			}
		}
	}
	return findings, nil
}
