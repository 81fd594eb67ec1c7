// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
)

func TestPodSecurityRejectsUnrestrictedPod(t *testing.T) {
	for want, change := range map[string]func(*corev1.PodSpec){
		"host namespaces":          func(p *corev1.PodSpec) { p.HostNetwork = true },
		"runAsNonRoot":             func(p *corev1.PodSpec) { p.SecurityContext.RunAsNonRoot = nil },
		"seccompProfile":           func(p *corev1.PodSpec) { p.SecurityContext.SeccompProfile = nil },
		"allowPrivilegeEscalation": func(p *corev1.PodSpec) { p.Containers[0].SecurityContext.AllowPrivilegeEscalation = nil },
	} {
		b, err := readBundle("../../../../bundle")
		if err != nil {
			t.Fatal(err)
		}
		change(&b.deployments[0].Spec.Template.Spec)
		got, err := podSecurity(b.deployments)
		if err != nil || len(got) != 1 || !strings.Contains(got[0], want) {
			t.Errorf("got %q, %v; want one finding about %s", got, err, want)
		}
	}
}

func TestRBACScanReportsEscalations(t *testing.T) {
	b := &bundle{}
	for _, text := range []string{
		`{kind: ClusterServiceVersion, spec: {install: {spec: {
  permissions: [{serviceAccountName: a, rules: [{apiGroups: [""], resources: [pods/exec, configmaps], verbs: [create]}]}],
  clusterPermissions: [{serviceAccountName: b, rules: [{apiGroups: [""], resources: [secrets], resourceNames: [x], verbs: [get]}]}]}}}}`,
		`{kind: ClusterRole, metadata: {name: c}, rules: [{apiGroups: [batch], resources: ["*"], verbs: [create]}]}`,
		`{kind: ClusterRoleBinding, metadata: {name: d}, roleRef: {kind: ClusterRole, name: c}}`,
		`{kind: ClusterRoleBinding, metadata: {name: e}, roleRef: {kind: ClusterRole, name: cluster-admin}}`,
	} {
		if err := b.add([]byte(text)); err != nil {
			t.Fatal(err)
		}
	}
	want := []string{
		"rbac ServiceAccount/a pods/exec: create",
		"rbac ServiceAccount/b secrets: get",
		"rbac ClusterRole/c wildcard: [batch] [*] [] [create]",
		"rbac ClusterRole/c jobs: create",
		"rbac ClusterRole/c cronjobs: create",
		"rbac ClusterRoleBinding/e binds ClusterRole/cluster-admin",
	}
	if diff := cmp.Diff(want, escalations(b)); diff != "" {
		t.Errorf("findings mismatch (-want +got):\n%s", diff)
	}
}

func TestScoresIncludeWarningsAndOmitSkippedChecks(t *testing.T) {
	got, err := parseScores([]byte(`[{"type_meta": {"kind": "Service"}, "object_meta": {"name": "s"}, "checks": [
		{"check": {"id": "passed"}, "grade": 10},
		{"check": {"id": "skipped"}, "grade": 1, "skipped": true},
		{"check": {"id": "warning"}, "grade": 5, "comments": [{"summary": "a"}, {"summary": "b"}]},
		{"check": {"id": "critical"}, "grade": 1}]}]`))
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"kube-score Service/s warning: a", "kube-score Service/s warning: b", "kube-score Service/s critical"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("findings mismatch (-want +got):\n%s", diff)
	}
}

func TestScanFailsWithoutKubeScoreReport(t *testing.T) {
	if got, err := kubeScore(t.Context(), "true", &bundle{}); err == nil {
		t.Errorf("got %q and no error from a program that printed nothing", got)
	}
}

func TestExceptionsNeedReasonAndFinding(t *testing.T) {
	for _, text := range []string{"a", "a\n\nb\n  reason\n", "a\n# comment\n"} {
		if got, err := parseAccepted(text); err == nil {
			t.Errorf("%q accepts %q without a reason", text, got)
		}
	}
	accepted, err := parseAccepted("# comment\na\nb\n  reason\n  continued\n")
	if err != nil {
		t.Fatal(err)
	}
	if err := compare([]string{"b", "a", "a"}, accepted); err != nil {
		t.Errorf("accepted findings fail the scan: %v", err)
	}
	const want = "fix, or accept with a reason: c\nremove the unused exception: b"
	if err := compare([]string{"a", "c"}, accepted); err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}
