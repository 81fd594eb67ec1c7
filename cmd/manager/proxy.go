// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"os"

	"github.com/operator-framework/operator-lib/proxy"
)

// ignoredProxies returns the proxy variables set by OLM or a Subscription, so that the log can explain why the proxy
// gets no traffic. It returns only the names, because an address may contain a password.
func ignoredProxies() []string {
	var names []string
	for _, variable := range proxy.ReadProxyVarsFromEnv() {
		if variable.Value != "" && (variable.Name == "HTTP_PROXY" || variable.Name == "HTTPS_PROXY") {
			names = append(names, variable.Name)
		}
	}
	return names
}

// exemptAPIServer adds the API server to NO_PROXY, because an external proxy cannot reach it. OLM passes on OpenShift's
// cluster-wide exceptions, but they are dropped if a Subscription sets HTTPS_PROXY itself. It must run before the first
// request, because Go reads the proxy variables only once.
func exemptAPIServer() error {
	host := os.Getenv("KUBERNETES_SERVICE_HOST")
	if host == "" { // not in a pod
		return nil
	}
	exceptions := cmp.Or(os.Getenv("NO_PROXY"), os.Getenv("no_proxy"))
	if exceptions != "" {
		exceptions += ","
	}
	for _, name := range []string{"NO_PROXY", "no_proxy"} { // precedence depends on the library version
		if err := os.Setenv(name, exceptions+host); err != nil {
			return fmt.Errorf("exempt the API server from the proxy: %w", err)
		}
	}
	return nil
}
