// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/component-helpers/auth/rbac/validation"
)

// risks returns the permissions with which their holder can gain others, such as those in "Role Based Access Control
// Good Practices" in the Kubernetes documentation.
func risks() []rbacv1.PolicyRule {
	rule := func(group, resources, verbs string) rbacv1.PolicyRule {
		return rbacv1.PolicyRule{APIGroups: []string{group}, Resources: strings.Fields(resources), Verbs: strings.Fields(verbs)}
	}
	const write = "create update patch"
	return []rbacv1.PolicyRule{
		rule("", "secrets", "get list watch "+write),
		rule("", "pods replicationcontrollers pods/ephemeralcontainers persistentvolumes namespaces nodes", write),
		rule("", "pods/exec pods/attach pods/portforward nodes/proxy", "get create"),
		rule("", "serviceaccounts/token", "create"),
		rule("", "users groups serviceaccounts", "impersonate"),
		rule("apps", "deployments statefulsets daemonsets replicasets", write),
		rule("batch", "jobs cronjobs", write),
		rule(rbacv1.GroupName, "roles clusterroles", "bind escalate "+write),
		rule(rbacv1.GroupName, "rolebindings clusterrolebindings", write),
		rule("certificates.k8s.io", "certificatesigningrequests/approval", write),
		rule("admissionregistration.k8s.io", "mutatingwebhookconfigurations validatingwebhookconfigurations", write),
		rule("apiextensions.k8s.io", "customresourcedefinitions", write),
	}
}

// escalations returns the wildcards and risky permissions of a bundle, and its bindings to roles that it does not
// contain and that therefore cannot be checked.
func escalations(b *bundle) []string {
	var findings []string
	for _, g := range b.grants {
		for _, problem := range slices.Concat(wildcards(g.rules), riskyPermissions(g.rules)) {
			findings = append(findings, "rbac "+g.holder+" "+problem)
		}
	}
	for _, binding := range b.bindings {
		role := binding.RoleRef.Kind + "/" + binding.RoleRef.Name
		if !slices.ContainsFunc(b.grants, func(g grant) bool { return g.holder == role }) {
			findings = append(findings, fmt.Sprintf("rbac %s/%s binds %s", binding.Kind, binding.Metadata.Name, role))
		}
	}
	return findings
}

func wildcards(rules []rbacv1.PolicyRule) []string {
	var found []string
	for _, r := range rules {
		if text := fmt.Sprint(r.APIGroups, r.Resources, r.NonResourceURLs, r.Verbs); strings.Contains(text, "*") {
			found = append(found, "wildcard: "+text)
		}
	}
	return found
}

// riskyPermissions returns one line for each risky resource, with the risky verbs that the rules allow.
func riskyPermissions(rules []rbacv1.PolicyRule) []string {
	// A rule that is limited to named objects still counts, because one Secret or role can be enough.
	rules = slices.Clone(rules)
	for i := range rules {
		rules[i].ResourceNames = nil
	}
	var found []string
	for _, risk := range risks() {
		for _, resource := range risk.Resources {
			verbs := slices.DeleteFunc(slices.Clone(risk.Verbs), func(verb string) bool {
				allowed, _ := validation.Covers(rules, []rbacv1.PolicyRule{{APIGroups: risk.APIGroups, Resources: []string{resource}, Verbs: []string{verb}}})
				return !allowed
			})
			if len(verbs) > 0 {
				found = append(found, resource+": "+strings.Join(verbs, " "))
			}
		}
	}
	return found
}
