// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func testPlatform() Platform {
	return Platform{
		OperatorImage:     "ghcr.io/keelson-dev/mysql-operator:test",
		MySQLRepository:   "docker.io/library/mysql",
		OperatorNamespace: naming.OperatorNamespace,
	}
}

func minimal() *mysqlv1.MySQLCluster {
	return &mysqlv1.MySQLCluster{
		Name: "db", Namespace: "shop", UID: "11111111-2222-3333-4444-555555555555",
		Spec: mysqlv1.MySQLClusterSpec{
			Replicas: ptr.To[int32](3),
			Version:  "9.7.4",
			Storage:  mysqlv1.StorageSpec{Size: resource.MustParse("10Gi")},
		},
	}
}

func full() *mysqlv1.MySQLCluster {
	c := minimal()
	c.Spec.Image = "registry.example/mysql:9.7.4-own"
	c.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "pull"}}
	c.Spec.Storage.StorageClassName = new("fast")
	c.Spec.Resources = corev1.ResourceRequirements{
		Limits:   corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("2Gi")},
		Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("500m"), corev1.ResourceMemory: resource.MustParse("2Gi")},
	}
	c.Spec.MySQL.Config = map[string]string{"max_connections": "500", "a_first": "1"}
	c.Spec.Placement = mysqlv1.PlacementSpec{
		NodeSelector:         map[string]string{"disk": "ssd"},
		Tolerations:          []corev1.Toleration{{Key: "db", Operator: corev1.TolerationOpExists}},
		TopologySpread:       []corev1.TopologySpreadConstraint{{MaxSkew: 1, TopologyKey: corev1.LabelTopologyZone, WhenUnsatisfiable: corev1.ScheduleAnyway}},
		RequireSeparateNodes: true,
	}
	c.Spec.PodTemplate = &mysqlv1.PodTemplateSpec{
		Labels:      map[string]string{"team": "shop"},
		Annotations: map[string]string{"note": "mine"},
		Spec: &runtime.RawExtension{Raw: []byte(`{
			"priorityClassName": "high",
			"containers": [
				{"name": "mysql", "env": [{"name": "TZ", "value": "UTC"}, {"name": "KEELSON_CLUSTER", "value": "other"}],
				 "command": ["sh"], "args": ["-c", "true"], "ports": [{"containerPort": 1, "protocol": "TCP"}]},
				{"name": "exporter", "image": "exporter:1"}],
			"volumes": [{"name": "run", "hostPath": {"path": "/"}}, {"name": "extra", "emptyDir": {}}]}`)},
	}
	return c
}

// clusters are the clusters whose objects are kept as golden files.
func clusters() map[string]Input {
	openshift := testPlatform()
	openshift.AssignsUsers = true
	openshift.OperatorNamespace = ""
	return map[string]Input{
		"minimal":   {Cluster: minimal(), Platform: testPlatform()},
		"full":      {Cluster: full(), Platform: testPlatform()},
		"openshift": {Cluster: minimal(), Platform: openshift},
	}
}

func TestObjectsOfACluster(t *testing.T) {
	for name, in := range clusters() {
		t.Run(name, func(t *testing.T) {
			set, err := StatefulSet(in, nil)
			if err != nil {
				t.Fatal(err)
			}
			objects := []any{set}
			for _, service := range Services(in) {
				objects = append(objects, service)
			}
			policy, err := NetworkPolicy(in)
			if err != nil {
				t.Fatal(err)
			}
			objects = append(objects, PodDisruptionBudget(in), ServiceAccount(in), policy, PodMonitor(in).Object)
			compareGolden(t, name, objects...)
		})
	}
}

func TestChangedSettingIsAChangedPodTemplate(t *testing.T) {
	hash := func(config map[string]string) string {
		c := minimal()
		c.Spec.MySQL.Config = config
		text, err := settings(c)
		if err != nil {
			t.Fatal(err)
		}
		return shortHash(text)
	}
	if hash(map[string]string{"a": "1"}) == hash(map[string]string{"a": "2"}) {
		t.Error("two values of a setting have the same hash: the change would never show as pending")
	}
	if hash(map[string]string{"a": "1", "b": "2"}) != hash(map[string]string{"b": "2", "a": "1"}) {
		t.Error("the same settings have different hashes: every reconcile would ask for a restart")
	}
}

func TestPodTemplateCannotTakeWhatTheOperatorOwns(t *testing.T) {
	in := Input{Cluster: full(), Platform: testPlatform()}
	spec, err := podSpec(in)
	if err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(spec)
	if err != nil {
		t.Fatal(err)
	}
	pod := corev1.PodSpec{}
	if err := json.Unmarshal(text, &pod); err != nil {
		t.Fatal(err)
	}
	mysql := pod.Containers[0]
	if diff := cmp.Diff([]string{"/opt/keelson/bin/manager", "instance"}, mysql.Command); diff != "" || mysql.Args != nil {
		t.Errorf("command of mysql was taken (-want +got):\n%s args %v", diff, mysql.Args)
	}
	if len(mysql.Ports) != 4 || mysql.Ports[0].ContainerPort != naming.PortMySQL {
		t.Errorf("ports of mysql were taken: %v", mysql.Ports)
	}
	if strings.Contains(string(text), "hostPath") {
		t.Errorf("a volume of the operator was replaced: %s", text)
	}
	env := map[string]string{}
	for _, e := range mysql.Env {
		env[e.Name] = e.Value
	}
	if env[naming.EnvCluster] != "db" || env["TZ"] != "UTC" {
		t.Errorf("environment is %v, want the operator's own kept and the user's added", env)
	}
	if len(pod.Containers) != 2 || pod.Containers[1].Name != "exporter" {
		t.Errorf("the user's container is missing: %v", pod.Containers)
	}
}

// Temporary files on the node's disk can cause DiskPressure, which evicts the primary, and then the replicas when they
// apply the same transaction.
func TestTmpVolumeSourceCanBeReplaced(t *testing.T) {
	for name, test := range map[string]struct{ given, want string }{
		"by default":        {`{"name":"other","emptyDir":{}}`, `{"name":"tmp","emptyDir":{}}`},
		"on a disk":         {`{"name":"tmp","ephemeral":{"volumeClaimTemplate":{"spec":{"storageClassName":"fast"}}}}`, `{"name":"tmp","ephemeral":{"volumeClaimTemplate":{"spec":{"storageClassName":"fast"}}}}`},
		"in memory":         {`{"name":"tmp","emptyDir":{"medium":"Memory","sizeLimit":"1Gi"}}`, `{"name":"tmp","emptyDir":{"medium":"Memory","sizeLimit":"1Gi"}}`},
		"what is not valid": {`{"name":"tmp","hostPath":{"path":"/"}}`, `{"name":"tmp","emptyDir":{}}`},
	} {
		t.Run(name, func(t *testing.T) {
			c := minimal()
			c.Spec.PodTemplate = &mysqlv1.PodTemplateSpec{Spec: &runtime.RawExtension{Raw: []byte(`{"volumes":[` + test.given + `,{"name":"bin","emptyDir":{}}]}`)}}
			spec, err := podSpec(Input{Cluster: c, Platform: testPlatform()})
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, v := range spec.Volumes {
				if text, err := json.Marshal(v); err != nil || *v.Name == naming.VolumeTmp {
					got = append(got, string(text))
				}
				if *v.Name == naming.VolumeBin && v.EmptyDir.SizeLimit == nil {
					t.Error("another volume of the operator was replaced")
				}
			}
			if diff := cmp.Diff([]string{test.want}, got); diff != "" {
				t.Errorf("volume of tmpdir (-want +got):\n%s", diff)
			}
		})
	}
}

// With the default tolerations, two nodes that lose the API server for five minutes would stop two healthy instances
// when they reconnect.
func TestPodsTolerateUnreachableNodes(t *testing.T) {
	unreachable := corev1.Toleration{Key: corev1.TaintNodeUnreachable, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute}
	unready := corev1.Toleration{Key: corev1.TaintNodeNotReady, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute}
	soon, other := unreachable, corev1.Toleration{Key: "db", Operator: corev1.TolerationOpExists}
	soon.TolerationSeconds = new(int64(30))
	everything := corev1.Toleration{Operator: corev1.TolerationOpExists}
	starting := corev1.Toleration{Key: corev1.TaintNodeUnreachable, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoSchedule}
	for name, test := range map[string]struct{ given, want []corev1.Toleration }{
		"by default":                      {nil, []corev1.Toleration{unreachable, unready}},
		"with others":                     {[]corev1.Toleration{other}, []corev1.Toleration{other, unreachable, unready}},
		"overridden by the user":          {[]corev1.Toleration{soon}, []corev1.Toleration{soon, unready}},
		"where all is tolerated":          {[]corev1.Toleration{everything}, []corev1.Toleration{everything}},
		"where only starting is provided": {[]corev1.Toleration{starting}, []corev1.Toleration{starting, unreachable, unready}},
	} {
		t.Run(name, func(t *testing.T) {
			c := minimal()
			c.Spec.Placement.Tolerations = test.given
			spec, err := podSpec(Input{Cluster: c, Platform: testPlatform()})
			if err != nil {
				t.Fatal(err)
			}
			got, err := Convert[corev1.PodSpec](spec)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, got.Tolerations); diff != "" {
				t.Errorf("tolerations mismatch (-want +got):\n%s", diff)
			}
		})
	}
}

// With the replication key, a compromised instance could log in as any other and acknowledge writes in its name.
func TestReplicationKeyIsNotInThePods(t *testing.T) {
	for _, volume := range volumes(minimal()) {
		if *volume.Name != naming.VolumeInternal {
			continue
		}
		var got []string
		for _, item := range volume.Secret.Items {
			got = append(got, *item.Key)
		}
		want := []string{naming.KeyManagerPassword, naming.KeyClonePassword, naming.KeyCatchupPassword}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("keys in the pod mismatch (-want +got):\n%s", diff)
		}
		return
	}
	t.Fatal("there is no volume " + naming.VolumeInternal)
}

func TestRetainedSecretHasNoOwner(t *testing.T) {
	in := Input{Cluster: minimal(), Platform: testPlatform()}
	if kept := RetainedSecret(in, "x", nil); len(kept.OwnerReferences) != 0 {
		t.Error("a kept Secret has an owner: garbage collection would delete it with the cluster")
	}
	if owned := OwnedSecret(in, "x", nil); len(owned.OwnerReferences) != 1 {
		t.Error("an owned Secret has no owner: it would be left behind")
	}
}

// Without the label, the NetworkPolicy would block the operator from every instance.
func TestOperatorsPodsHaveTheLabelThatPoliciesSelect(t *testing.T) {
	text, err := os.ReadFile("../../../config/manager/manager.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for document := range strings.SplitSeq(string(text), "\n---\n") {
		deployment := &appsv1.Deployment{}
		if err := yaml.Unmarshal([]byte(document), deployment); err != nil {
			t.Fatal(err)
		}
		if deployment.Kind == "Deployment" {
			if got := deployment.Spec.Template.Labels[naming.LabelControlPlane]; got != naming.ControlPlane {
				t.Errorf("the operator's pods have label %q, want %q", got, naming.ControlPlane)
			}
			return
		}
	}
	t.Fatal("config/manager has no Deployment")
}

func TestAppDataHasConnectionDetails(t *testing.T) {
	in := Input{Cluster: minimal(), Platform: testPlatform()}
	got := map[string]string{}
	for k, v := range AppData(in, "", []byte("p@ss/word"), []byte("CA")) {
		got[k] = string(v)
	}
	want := map[string]string{
		"host": "db-rw.shop.svc", "port": "3306", "database": "app", "username": "app", "password": "p@ss/word",
		"uri": "mysql://app:p%40ss%2Fword@db-rw.shop.svc:3306/app?ssl-mode=REQUIRED", "ca.crt": "CA",
		"ssl-mode": "REQUIRED", "go-dsn": "app:p@ss/word@tcp(db-rw.shop.svc:3306)/app?tls=skip-verify",
		"node-uri": "mysql://app:p%40ss%2Fword@db-rw.shop.svc:3306/app?ssl=%7B%22rejectUnauthorized%22%3Afalse%7D",
		"jdbc-uri": "jdbc:mysql://db-rw.shop.svc:3306/app?sslMode=REQUIRED&useSSL=true&trustServerCertificate=true",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("AppData() mismatch (-want +got):\n%s", diff)
	}
}

// A replica is Ready before it is in sync again, and another eviction in that time would block writes.
func TestBudgetBlocksEvictionUntilReplicaIsInSync(t *testing.T) {
	tests := map[string]struct {
		replicas   int32
		durability mysqlv1.DataDurability
		inSync     int
		want       int32
	}{
		"all are in sync":                            {3, mysqlv1.DurabilityRequired, 3, 1},
		"one catches up, and writes need both":       {3, mysqlv1.DurabilityRequired, 2, 0},
		"one catches up, and writes need no replica": {3, mysqlv1.DurabilityPreferred, 2, 1},
		"the primary is alone":                       {3, mysqlv1.DurabilityPreferred, 1, 0},
		"two, of which each write needs both":        {2, mysqlv1.DurabilityRequired, 2, 1},
		"a single one":                               {1, mysqlv1.DurabilityRequired, 1, 1},
		"nothing has data":                           {3, mysqlv1.DurabilityRequired, 0, 1},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			c := minimal()
			c.Spec.Replicas, c.Spec.Replication.DataDurability = &test.replicas, test.durability
			c.Status.HA = &mysqlv1.HAStatus{Bootstrapped: test.inSync > 0, InSync: make([]mysqlv1.MemberStatus, test.inSync)}
			budget := PodDisruptionBudget(Input{Cluster: c, Platform: testPlatform()})
			if got := budget.Spec.MaxUnavailable.IntVal; got != test.want {
				t.Errorf("%d may be evicted, want %d", got, test.want)
			}
		})
	}
}

// A terminating PVC is removed with its pod, even if that pod is not Ready.
func TestBudgetProtectsTerminatingPVCs(t *testing.T) {
	budget := PodDisruptionBudget(Input{Cluster: minimal(), Platform: testPlatform(), BlockEviction: true}).Spec
	if budget.MaxUnavailable.IntVal != 0 || *budget.UnhealthyPodEvictionPolicy != policyv1.IfHealthyBudget {
		t.Errorf("%d may be evicted, and the unhealthy pod policy is %s", budget.MaxUnavailable.IntVal, *budget.UnhealthyPodEvictionPolicy)
	}
}

func TestMinInSyncByDefault(t *testing.T) {
	for replicas, want := range map[int32]int32{1: 1, 2: 2, 3: 2, 5: 2} {
		c := minimal()
		c.Spec.Replicas = &replicas
		if got := MinInSync(c); got != want {
			t.Errorf("MinInSync with %d replicas is %d, want %d", replicas, got, want)
		}
	}
}

func TestLongerGracePeriodReachesTheManager(t *testing.T) {
	for grace, want := range map[string]string{"60": "", "300": "", "900": "600"} {
		c := minimal()
		c.Spec.PodTemplate = &mysqlv1.PodTemplateSpec{Spec: &runtime.RawExtension{Raw: []byte(`{"terminationGracePeriodSeconds":` + grace + `}`)}}
		spec, err := podSpec(Input{Cluster: c, Platform: testPlatform()})
		if err != nil {
			t.Fatal(err)
		}
		var got string
		for _, e := range spec.Containers[0].Env {
			if *e.Name == naming.EnvExtraGrace {
				got = *e.Value
			}
		}
		if got != want {
			t.Errorf("a grace period of %s s gives %q more seconds, want %q", grace, got, want)
		}
	}
}
