// SPDX-License-Identifier: Apache-2.0

package olm

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
)

// OLM grants the permissions in the ClusterServiceVersion. More than in config/rbac would be unreviewed, and fewer
// would break the operator only under OLM.
func TestBundleGrantsWhatThePlainInstallGrants(t *testing.T) {
	strategy := load(t, filepath.Join(root, "bundle")).CSV.Spec.InstallStrategy.StrategySpec
	var granted []string
	for _, p := range strategy.ClusterPermissions {
		granted = append(granted, privileges("ClusterRole", p.Rules)...)
	}
	for _, p := range strategy.Permissions {
		granted = append(granted, privileges("Role", p.Rules)...)
	}
	slices.Sort(granted)
	if diff := cmp.Diff(slices.Compact(operatorsPrivileges(t)), slices.Compact(granted)); diff != "" {
		t.Errorf("privileges mismatch (-config/rbac +bundle):\n%s", diff)
	}
}

// operatorsPrivileges returns the reviewed permissions of the operator's roles and of the metrics reader. It excludes
// the role for managing webhook certificates, because OLM manages those.
func operatorsPrivileges(t *testing.T) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, "config", "rbac", "expected.txt"))
	if err != nil {
		t.Fatal(err)
	}
	held := []string{"manager-role", "metrics-auth-role", "metrics-reader", "leader-election-role"}
	var lines []string
	for line := range strings.Lines(string(text)) {
		role, privilege, ok := strings.Cut(strings.TrimSpace(line), "  ")
		kind, name, _ := strings.Cut(role, " ")
		if ok && slices.Contains(held, name) {
			lines = append(lines, kind+"  "+privilege)
		}
	}
	slices.Sort(lines)
	return lines
}

// privileges renders rules as config/rbac/expected.txt does.
func privileges(kind string, rules []rbacv1.PolicyRule) []string {
	var lines []string
	for _, rule := range rules {
		for _, url := range rule.NonResourceURLs {
			lines = append(lines, fmt.Sprintf("%s  %s: %s", kind, url, strings.Join(slices.Sorted(slices.Values(rule.Verbs)), " ")))
		}
		for _, group := range rule.APIGroups {
			if group == "" {
				group = "core"
			}
			for _, resource := range rule.Resources {
				what := group + "/" + resource
				if len(rule.ResourceNames) > 0 {
					what += fmt.Sprintf(" %v", slices.Sorted(slices.Values(rule.ResourceNames)))
				}
				lines = append(lines, fmt.Sprintf("%s  %s: %s", kind, what, strings.Join(slices.Sorted(slices.Values(rule.Verbs)), " ")))
			}
		}
	}
	return lines
}
