// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"strings"
	"testing"
	"time"

	"github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// enforcePodSecurity sets the Pod Security level of the cluster's namespace.
func (e *env) enforcePodSecurity(level string) {
	e.t.Helper()
	namespace := &corev1.Namespace{}
	e.must(e.api.Get(e.t.Context(), client.ObjectKey{Name: e.key.Namespace}, namespace))
	namespace.Labels["pod-security.kubernetes.io/enforce"] = level
	e.must(e.api.Update(e.t.Context(), namespace))
}

// restrictedCluster creates a cluster with a sidecar in a namespace that enforces the restricted standard.
func restrictedCluster(t *testing.T, securityContext string) *env {
	t.Helper()
	e := newEnv(t, 1)
	e.enforcePodSecurity("restricted")
	cluster := e.cluster(1)
	cluster.Spec.PodTemplate = &mysqlv1.PodTemplateSpec{Spec: &runtime.RawExtension{
		Raw: []byte(`{"containers":[{"name":"shipper","image":"shipper:1"` + securityContext + `}]}`),
	}}
	e.create(cluster)
	e.mustSettle()
	return e
}

func TestSidecarIsAdmittedByRestrictedPodSecurity(t *testing.T) {
	t.Parallel()
	restrictedCluster(t, "").mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
}

func TestSidecarOfAnEarlierReleaseKeepsItsSecurityContext(t *testing.T) {
	t.Parallel()
	e := restrictedCluster(t, "")
	set := fetch(e, "c", &appsv1.StatefulSet{})
	set.Spec.Template.Spec.Containers[1].SecurityContext = nil
	e.must(e.api.Update(t.Context(), set))
	e.mustSettle()
	if got := fetch(e, "c", &appsv1.StatefulSet{}).Spec.Template.Spec.Containers[1]; got.SecurityContext != nil {
		t.Errorf("container %s got the security context %+v", got.Name, got.SecurityContext)
	}
}

func TestRefusedPodIsQuotedInTheCondition(t *testing.T) {
	t.Parallel()
	const refusal = `create Pod c-0 in StatefulSet c failed error: pods "c-0" is forbidden: violates PodSecurity "restricted:latest"`
	e := restrictedCluster(t, `,"securityContext":{"allowPrivilegeEscalation":true}`)
	set := fetch(e, "c", &appsv1.StatefulSet{})
	e.create(&corev1.Event{
		Namespace: set.Namespace, Name: "refusal",
		InvolvedObject: corev1.ObjectReference{Kind: "StatefulSet", Namespace: set.Namespace, Name: set.Name, UID: set.UID},
		Type:           corev1.EventTypeWarning, Reason: reasonFailedCreate, Message: refusal,
	})
	e.clock.SetTime(e.clock.Now().Add(missingPodInterval))
	e.mustSettle()
	if got := e.mustBe(mysqlv1.ConditionReady, metav1.ConditionFalse, mysqlv1.ReasonPodRefused).Message; got != "c-0: "+refusal {
		t.Errorf("the message is %q", got)
	}

	e.enforcePodSecurity("baseline")
	gomega.NewWithT(t).Eventually(e.kubernetes, time.Minute).Should(gomega.BeTrue(), "admission sees the new level after a moment")
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
}

func TestPodRefusalIsTheLatestFailureOfThatPod(t *testing.T) {
	const (
		limits = `Create Pod c-1 in StatefulSet c failed error: pods "c-1" is forbidden: maximum memory usage per Container is 256Mi`
		quota  = `create Claim data-c-1 for Pod c-1 in StatefulSet c failed error: exceeded quota: storage`
	)
	event := func(second int64, reason, message string) corev1.Event {
		return corev1.Event{LastTimestamp: metav1.NewTime(time.Unix(second, 0)), Reason: reason, Message: message}
	}
	created := event(2, reasonSuccessfulCreate, "create Pod c-1 in StatefulSet c successful")
	for name, test := range map[string]struct {
		events []corev1.Event
		want   string
	}{
		"two failures":            {[]corev1.Event{event(3, reasonFailedCreate, quota), event(1, reasonFailedCreate, limits)}, quota},
		"a failure after success": {[]corev1.Event{created, event(3, reasonFailedCreate, limits)}, limits},
		"a resolved failure":      {[]corev1.Event{created, event(1, reasonFailedCreate, limits)}, ""},
		"another pod":             {[]corev1.Event{event(1, reasonFailedCreate, strings.ReplaceAll(limits, "c-1", "c-10"))}, ""},
	} {
		if got := podRefusal(test.events, "c-1"); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
