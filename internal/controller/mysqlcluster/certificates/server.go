// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki/servercert"
)

// serverCertificateInterval is how often a change of certificate is checked. Reports of read replicas trigger nothing.
const serverCertificateInterval = 5 * time.Second

// Server is the result of planning the certificate from spec.tls.secretRef.
type Server struct {
	// condition has no type if there is nothing to report.
	condition kube.Condition
	// ClientCAs are added to ca.crt in the connection Secret.
	ClientCAs []byte
	planned   bool
	changing  bool          // the instances have yet to load something
	recheck   time.Duration // when to read the user's Secret again; 0 for never
}

// storedServerState reads the progress from the TLS Secret. An unreadable state starts over.
func storedServerState(live *corev1.Secret) servercert.State {
	var state servercert.State
	if json.Unmarshal(live.Data[naming.KeyServerState], &state) != nil {
		return servercert.State{}
	}
	state.Anchors, state.Served = live.Data[naming.KeyServerAnchors], live.Data[naming.KeyServerCertificate]
	return state
}

// addServerCertificate adds the keys for spec.tls.secretRef to data, and reports whether they differ from live.
// A cluster that is paused or has an invalid spec follows renewals in the Secret that it already uses.
func (p *pass) addServerCertificate(ctx context.Context, live *corev1.Secret, data map[string][]byte) (bool, error) {
	state := storedServerState(live)
	name := state.Secret
	if p.MayChange {
		name = cmp.Or(p.Cluster.Spec.TLS.SecretRef, &mysqlv1.ObjectReference{}).Name
	}
	p.out.Server = Server{planned: true}
	if name == "" && len(state.Trusted) == 0 {
		return false, nil
	}
	next := p.planServerCertificate(ctx, state, name)
	// The stored CAs stay too, in case the Secret cannot be written and the instances keep the stored certificate.
	both := servercert.State{Trusted: slices.Concat(state.Trusted, next.Trusted)}
	p.out.Server.ClientCAs = both.ClientCAs()
	text, err := json.Marshal(next) //nolint:gosec // the field Secret is a name
	if err != nil {
		return false, fmt.Errorf("encode the state of the server certificate: %w", err)
	}
	changed := false
	for key, value := range map[string][]byte{
		naming.KeyServerState: text, naming.KeyServerAnchors: next.Anchors, naming.KeyServerCertificate: next.Served,
	} {
		changed = changed || !bytes.Equal(live.Data[key], value)
		if len(value) > 0 {
			data[key] = value
		}
	}
	return changed, nil
}

// planServerCertificate returns the next state, and records the condition and when to check again.
func (p *pass) planServerCertificate(ctx context.Context, state servercert.State, name string) servercert.State {
	var checked checkedSecret
	found := &p.out.Server
	if name != "" {
		checked = p.checkUserSecret(ctx, name)
		found.recheck = max(checked.until.Sub(p.Now), time.Second)
	}
	instances, refusal := p.certificateReports()
	step, err := servercert.Next(state, servercert.View{
		Secret: name, Want: checked.certificate, Paused: !p.MayChange, Instances: instances, Now: p.Now,
	})
	if err != nil {
		step, checked.problem = servercert.Step{State: state, Done: true}, err
	}
	found.changing = !step.Done
	if name != "" || len(step.State.Trusted) > 0 {
		found.condition = serverCertificateCondition(name, step, checked, refusal, p.Now)
	}
	return step.State
}

// certificateReports returns the reports of all started pods, and one refusal by mysqld if there is any. A pod that
// starts later mounts the current Secret.
func (p *pass) certificateReports() (instances []servercert.Instance, refusal string) {
	started := p.Started()
	for _, name := range slices.Sorted(maps.Keys(started)) {
		instance := servercert.Instance{Name: name}
		if seen := started[name]; seen.IsLive(p.Now) && seen.Snapshot.GetManagerId() != "" {
			report := seen.Snapshot.GetServerCertificate()
			instance.Reachable = true
			instance.Revision, instance.Fingerprint = report.GetRevision(), report.GetFingerprint()
			if report.GetRefusal() != "" {
				refusal = fmt.Sprintf("mysqld of %s did not load it (%s); see its log for the cause", name, report.GetRefusal())
			}
		}
		instances = append(instances, instance)
	}
	return instances, refusal
}

func serverCertificateCondition(secret string, step servercert.Step, checked checkedSecret, refusal string, now time.Time) kube.Condition {
	c := kube.Condition{
		Type: mysqlv1.ConditionServerCertificateReady, Status: metav1.ConditionFalse, Reason: mysqlv1.ReasonCertificateLoading,
	}
	_, expiry := servercert.Describe(step.State.Served)
	switch problem := checked.problem; {
	case problem != nil:
		inUse := "The instances present the operator's certificate"
		if servercert.Presented(step.State.Served, now) != "" {
			inUse = "The previous certificate stays in use until " + expiry.Format(time.RFC3339)
		}
		c.Reason, c.Message = mysqlv1.ReasonCertificateRejected, fmt.Sprintf("Secret %s cannot be used: %v. %s", secret, problem, inUse)
	case secret == "":
		c.Message = "waiting for " + strings.Join(step.Waiting, ", ") + " to return to the operator's certificate"
	case step.Postponed:
		c.Message = "the certificate in Secret " + secret + " has another CA or other names, which are not applied while the " +
			"cluster is paused or its spec is invalid"
	case refusal != "":
		c.Reason, c.Message = mysqlv1.ReasonCertificateRejected, "Secret "+secret+" cannot be used: "+refusal
	case len(step.Waiting) > 0:
		c.Message = "waiting for " + strings.Join(step.Waiting, ", ") + " to load the certificate or the CA from Secret " + secret
	case !step.Done:
		c.Message = "waiting for the new CA to reach the pods that mount the connection Secret"
	default:
		c.Status, c.Reason = metav1.ConditionTrue, mysqlv1.ReasonCertificateServed
		c.Message = "the instances present the certificate from Secret " + secret + ", which expires at " + expiry.Format(time.RFC3339) +
			missingRootNote(checked.certificate)
	}
	return c
}

func missingRootNote(c *servercert.Certificate) string {
	if c == nil || c.MissingRoot == "" {
		return ""
	}
	return fmt.Sprintf(". Clients that use OpenSSL, such as mysql, cannot verify it with the connection Secret; add the CA %q, "+
		"and any above it, to ca.crt in your Secret", c.MissingRoot)
}

// outcome requests the next check.
func (c Server) outcome() kube.Outcome {
	switch {
	case c.changing:
		return kube.Wait(serverCertificateInterval, mysqlv1.ReasonCertificateLoading)
	case c.recheck > 0:
		// With any other reason, triage would never find the cluster steady, and would reconcile it at each report.
		return kube.Wait(c.recheck, mysqlv1.Reason(planner.ReasonHealthy))
	}
	return kube.Done()
}

// SetCondition sets or removes the condition. It leaves it unchanged if the certificates were not reconciled.
func (c Server) SetCondition(list []metav1.Condition, generation int64, now time.Time) []metav1.Condition {
	switch {
	case !c.planned:
		return list
	case c.condition.Type != "":
		return kube.SetCondition(list, c.condition, generation, now)
	}
	return slices.DeleteFunc(slices.Clone(list), func(have metav1.Condition) bool {
		return have.Type == string(mysqlv1.ConditionServerCertificateReady)
	})
}
