// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"os"
	"strings"

	"github.com/operator-framework/operator-lib/proxy"
)

// backupProxy returns the proxy variables that OLM or an administrator has set, for backup pods. It exempts Services,
// which an external proxy cannot reach.
func backupProxy(clusterDomain string) map[string]string {
	variables := map[string]string{}
	for _, variable := range proxy.ReadProxyVarsFromEnv() {
		if variable.Value != "" && variable.Name == strings.ToUpper(variable.Name) {
			variables[variable.Name] = variable.Value
		}
	}
	if variables["HTTP_PROXY"] == "" && variables["HTTPS_PROXY"] == "" {
		return nil
	}
	variables["NO_PROXY"] = strings.TrimPrefix(variables["NO_PROXY"]+",.svc,."+cmp.Or(clusterDomain, "cluster.local"), ",")
	return variables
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
