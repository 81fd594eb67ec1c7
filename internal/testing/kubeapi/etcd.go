// SPDX-License-Identifier: Apache-2.0

package kubeapi

import (
	"bytes"
	"encoding/json"
	"net/http"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// StoredVersion returns the API version in which etcd stores a MySQLCluster, which the API server does not expose.
func (s *Server) StoredVersion(t *testing.T, cluster client.ObjectKey) string {
	t.Helper()
	s.Config(t)
	// []byte is base64 in JSON, as etcd's gateway wants it.
	question, err := json.Marshal(map[string][]byte{"key": []byte("/registry/mysql.keelson.dev/mysqlclusters/" + cluster.String())})
	if err != nil {
		t.Fatal(err)
	}
	address := s.environment.ControlPlane.Etcd.URL.JoinPath("v3", "kv", "range").String()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, address, bytes.NewReader(question))
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatalf("ask etcd: %v", err)
	}
	defer func() { _ = response.Body.Close() }()
	answer := struct {
		Pairs []struct {
			Value []byte `json:"value"`
		} `json:"kvs"`
	}{}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil || len(answer.Pairs) != 1 {
		t.Fatalf("etcd answered %s with %d objects for %s: %v", response.Status, len(answer.Pairs), cluster, err)
	}
	kind := metav1.TypeMeta{}
	if err := json.Unmarshal(answer.Pairs[0].Value, &kind); err != nil {
		t.Fatalf("read what etcd holds of %s: %v", cluster, err)
	}

	return kind.GroupVersionKind().Version
}
