// SPDX-License-Identifier: Apache-2.0

// Package kubeapi gives tests a real kube-apiserver and etcd with the product's CRDs installed. There is one server
// per test package, started by the first test that uses it and stopped after the last.
//
//	var server kubeapi.Server
//
//	func TestMain(m *testing.M) { server.Main(m) }
//
//	func TestSomething(t *testing.T) {
//		c := server.Client(t)
//		namespace := server.Namespace(t)
//		…
//	}
//
// As in a real installation, the server converts between API versions through a webhook, which runs in the test
// process. StopConverting makes it fail.
//
// The binaries come from KUBEBUILDER_ASSETS, or are built by test/devcluster and cached.
package kubeapi
