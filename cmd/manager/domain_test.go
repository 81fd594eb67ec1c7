// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"
)

func TestClusterDomainComesFromTheSearchList(t *testing.T) {
	for resolver, want := range map[string]string{
		"":                                   "cluster.local",
		"search example.com svc.example.org": "cluster.local",
		"nameserver fd00::a\nsearch db.svc.k8s.test svc.k8s.test k8s.test\n": "k8s.test",
		"search svc.svc.k8s.test svc.k8s.test k8s.test":                      "k8s.test",
	} {
		if got := clusterDomainOf([]byte(resolver)); got != want {
			t.Errorf("clusterDomainOf(%q) = %q, want %q", resolver, got, want)
		}
	}
}
