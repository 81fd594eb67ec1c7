// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/url"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/net/http/httpproxy"
)

// proxied reports whether a request would use the proxy. It uses the library that net/http vendors, because net/http
// reads the environment only once per process.
func proxied(t *testing.T, address string) bool {
	t.Helper()
	target, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	proxy, err := httpproxy.FromEnvironment().ProxyFunc()(target)
	if err != nil {
		t.Fatal(err)
	}
	return proxy != nil
}

// A Subscription that sets a proxy without exceptions would otherwise cut the operator off from the API server.
func TestAPIServerBypassesProxy(t *testing.T) {
	tests := map[string]struct {
		upper, lower, host, server string
	}{
		"no exceptions":                    {"", "", "10.96.0.1", "https://10.96.0.1:443"},
		"exceptions":                       {"example.org,.svc", "", "10.96.0.1", "https://10.96.0.1:443"},
		"exceptions in the other spelling": {"", "example.org", "10.96.0.1", "https://10.96.0.1:443"},
		"IPv6":                             {"", "example.org", "fd00::1", "https://[fd00::1]:443"},
		"a name":                           {"", "example.org", "api.internal", "https://api.internal:443"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Setenv("HTTPS_PROXY", "http://proxy.example.com:3128")
			t.Setenv("NO_PROXY", test.upper)
			t.Setenv("no_proxy", test.lower)
			t.Setenv("KUBERNETES_SERVICE_HOST", test.host)
			if !proxied(t, test.server) {
				t.Fatal("the API server is exempt already, and this test proves nothing")
			}
			if err := exemptAPIServer(); err != nil {
				t.Fatal(err)
			}
			if proxied(t, test.server) {
				t.Error("the API server is asked through the proxy")
			}
			if !proxied(t, "https://example.com") {
				t.Error("what is outside is no longer asked through the proxy")
			}
			if exempt := test.upper+test.lower != ""; proxied(t, "https://example.org") == exempt {
				t.Errorf("example.org is exempt: %t, want %t as it was", !exempt, exempt)
			}
		})
	}
}

func TestBackupPodsGetTheOperatorsProxy(t *testing.T) {
	t.Setenv("HTTP_PROXY", "")
	t.Setenv("HTTPS_PROXY", "")
	t.Setenv("NO_PROXY", "example.org")
	if got := backupProxy(""); got != nil {
		t.Errorf("without a proxy, backup pods get %v", got)
	}
	t.Setenv("HTTPS_PROXY", "http://proxy.example.com:3128")
	want := map[string]string{"HTTPS_PROXY": "http://proxy.example.com:3128", "NO_PROXY": "example.org,.svc,.cluster.local"}
	if diff := cmp.Diff(want, backupProxy("")); diff != "" {
		t.Errorf("variables (-want +got):\n%s", diff)
	}
}
