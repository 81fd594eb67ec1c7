// SPDX-License-Identifier: Apache-2.0

//go:build bench

package fleet

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
	"uuid"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner/plannertest"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/monitoring"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// The template's Services have addresses from templateServices, and those of the copies from copiedServices.
const templateServices, copiedServices = "10.100.100.128/25", "10.128.0.0/9"

// record is a key and its value in etcd's JSON gateway.
type record struct {
	Key   []byte `json:"key"`
	Value []byte `json:"value"`
}

// copyTemplate adds copies of the first cluster with their own namespace, UIDs, addresses and certificates.
// It writes them to etcd directly, because a bootstrap of each cluster would take about 80 API requests.
func (f *fleet) copyTemplate(size int) {
	must(f.t, f.api.Create(f.t.Context(), &networkingv1.ServiceCIDR{
		Name: "copies", Spec: networkingv1.ServiceCIDRSpec{CIDRs: []string{copiedServices}},
	}))
	records, uids := f.readTemplate()
	secret := f.secret(naming.SecretCA(clusterName))
	ca, err := pki.ParseCA(secret.Data[naming.KeyCACert], secret.Data[naming.KeyCAKey])
	must(f.t, err)
	var history []func(*plannertest.World)
	f.clusters[0].do(func(*plannertest.World) { history = slices.Clone(f.clusters[0].history) })
	for n := 1; n < size; n++ {
		c, rename := newCluster(n, history), renamer(n, uids)
		var puts []map[string]record
		for _, r := range records {
			r = record{[]byte(rename.Replace(string(r.Key))), []byte(rename.Replace(string(r.Value)))}
			if name, ok := strings.CutPrefix(string(r.Key), "/registry/secrets/"+namespaceOf(n)+"/"); ok {
				r.Value = f.reissue(c, ca, name, r.Value)
			}
			puts = append(puts, map[string]record{"requestPut": r})
		}
		f.etcd("txn", map[string]any{"success": puts}, new(any))
		f.clusters = append(f.clusters, c)
	}
}

// readTemplate returns the stored objects of the first cluster except its events, and their UIDs.
func (f *fleet) readTemplate() (records []record, uids []string) {
	var all struct {
		Records []record `json:"kvs"`
	}
	f.etcd("range", map[string][]byte{"key": []byte("/registry/"), "range_end": []byte("/registry0")}, &all)
	decoder := serializer.NewCodecFactory(f.api.Scheme()).UniversalDeserializer()
	for _, r := range all.Records {
		if !bytes.Contains(r.Value, []byte(namespaceOf(0))) || bytes.HasPrefix(r.Key, []byte("/registry/events/")) {
			continue
		}
		object, _, err := decoder.Decode(r.Value, nil, nil)
		must(f.t, err)
		records, uids = append(records, r), append(uids, string(object.(metav1.Object).GetUID()))
	}
	return records, uids
}

// renamer turns the template's objects into those of cluster n. No length changes, so encoded objects stay valid.
func renamer(n int, uids []string) *strings.Replacer {
	dashboard := func(n int) string {
		return monitoring.Cluster{Namespace: namespaceOf(n), Name: clusterName}.DashboardUID()
	}
	pairs := []string{
		namespaceOf(0), namespaceOf(n), podNetwork(0), podNetwork(n), dashboard(0), dashboard(n),
		strings.TrimSuffix(templateServices, "128/25"), fmt.Sprintf("10.%d.%d.", 128+n/100, 100+n%100),
	}
	for i := range replicas {
		pairs = append(pairs, nodeOf(0, i), nodeOf(n, i))
	}
	for _, uid := range uids {
		pairs = append(pairs, uid, uuid.NewV4().String())
	}
	return strings.NewReplacer(pairs...)
}

// reissue replaces the certificates in a stored Secret, and starts the instances with theirs.
func (f *fleet) reissue(c *cluster, ca pki.CA, name string, stored []byte) []byte {
	codec, secret := protobuf.NewSerializer(f.api.Scheme(), f.api.Scheme()), &corev1.Secret{}
	_, kind, err := codec.Decode(stored, nil, secret)
	must(f.t, err)
	secret.SetGroupVersionKind(*kind)
	issue := func(request pki.Request, certificate, key string) {
		pair, err := ca.Issue(request, time.Now())
		must(f.t, err)
		secret.Data[certificate], secret.Data[key] = pair.CertPEM, pair.KeyPEM
	}
	switch name {
	case naming.SecretBackup(clusterName):
		issue(pki.ClientRequest(secret.Namespace, clusterName, naming.IdentityBackup), naming.KeyTLSCert, naming.KeyTLSKey)
	case naming.SecretTLS(clusterName):
		for i := range replicas {
			instance := naming.Instance(clusterName, i)
			issue(pki.InstanceRequest(secret.Namespace, clusterName, instance), naming.CertKey(instance), naming.PrivateKey(instance))
		}
		c.serve(f.t, secret)
	}
	var out bytes.Buffer
	must(f.t, codec.Encode(secret, &out))
	return out.Bytes()
}

// etcd calls a method of the benchmark's own etcd.
func (f *fleet) etcd(method string, request, reply any) {
	body, err := json.Marshal(request)
	must(f.t, err)
	response, err := http.Post(f.etcdURL.JoinPath("v3", "kv", method).String(), "application/json", bytes.NewReader(body))
	must(f.t, err)
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		f.t.Fatalf("etcd answered %s to %s", response.Status, method)
	}
	must(f.t, json.NewDecoder(response.Body).Decode(reply))
}
