// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// clusterDomainOf returns the domain in a pod's resolv.conf, whose search list begins with NAMESPACE.svc.DOMAIN and
// svc.DOMAIN.
func clusterDomainOf(resolver []byte) string {
	for line := range strings.Lines(string(resolver)) {
		if words := strings.Fields(line); len(words) > 2 && words[0] == "search" && strings.HasSuffix(words[1], "."+words[2]) {
			if domain, found := strings.CutPrefix(words[2], "svc."); found {
				return domain
			}
		}
	}

	return pki.DefaultClusterDomain
}

func validateClusterDomain(domain string) error {
	if len(validation.IsDNS1123Subdomain(domain)) > 0 {
		return fmt.Errorf("--cluster-domain must be a DNS name such as cluster.local, not %q", domain)
	}

	return nil
}
