// SPDX-License-Identifier: Apache-2.0

package servercert

import (
	"bytes"
	"errors"
	"reflect"
	"slices"
	"time"
)

// ClientDelay is how long a new CA is published before it is used. The kubelet takes up to that long to update the
// connection Secret in an application's pod.
const ClientDelay = 90 * time.Second

// ErrConfusableCA means that the new CA cannot be trusted alongside the current one.
var ErrConfusableCA = errors.New("the new CA has the name of the current one, and the certificates have no key identifiers " +
	"that tell them apart; use another CA name, or remove spec.tls.secretRef until the operator's certificate is served")

// State is the stored progress. The zero value means that only the operator's certificates are in use.
type State struct {
	// Secret is the name of the user's Secret, or "" during a removal.
	Secret string `json:"secret,omitempty"`
	// Trusted holds the authority of every certificate that an instance may present.
	Trusted []Authority `json:"trusted,omitempty"`
	// Serving is the authority of Served.
	Serving *Authority `json:"serving,omitempty"`
	// Extended is when Trusted last grew.
	Extended time.Time `json:"extended,omitzero"`

	// Anchors is derived from Trusted. Served is the PEM of the certificate to present. The instances read both.
	Anchors []byte `json:"-"`
	Served  []byte `json:"-"`
}

// Instance is what a started pod reports. Only Name is set if it is unreachable.
type Instance struct {
	Name      string
	Reachable bool
	// Revision is the Revision that it has loaded.
	Revision string
	// Fingerprint identifies the certificate that it presents. It is "" for the operator's.
	Fingerprint string
}

// View is the input of Next.
type View struct {
	// Secret is the name in spec.tls.secretRef, or "".
	Secret string
	// Want is the certificate in that Secret, or nil if it is unusable.
	Want *Certificate
	// Paused is true if the connection Secret is not updated, so that clients would not learn of a new CA.
	Paused    bool
	Instances []Instance
	Now       time.Time
}

// Step is the result of Next.
type Step struct {
	State State
	// Waiting lists the instances that have yet to load State.
	Waiting []string
	// Done is true if the instances present what was asked for, or the last good certificate.
	Done bool
	// Postponed is true if the wanted certificate waits for the end of View.Paused.
	Postponed bool
}

// Next returns the next state. A change of CA has three stages, and each waits for all instances: trust the new CA,
// present the new certificate, and stop trusting the old CA. After an error, the caller keeps the current state.
func Next(s State, v View) (Step, error) {
	s.Secret = v.Secret
	switch {
	case v.Secret == "":
		s.Served, s.Serving = nil, nil
	case v.Want == nil:
	case v.Paused && !reflect.DeepEqual(s.Serving, &v.Want.Authority):
		return Step{State: s, Done: true, Postponed: true}, nil
	default:
		if err := s.trust(v.Want.Authority, v.Now); err != nil {
			return Step{}, err
		}
		if waiting, ok := s.mayServe(v); !ok {
			return Step{State: s, Waiting: waiting}, nil
		}
		s.Served, s.Serving = v.Want.PEM, &v.Want.Authority
	}
	return s.settle(v)
}

func (v View) names(match func(Instance) bool) []string {
	var out []string
	for _, i := range v.Instances {
		if match(i) {
			out = append(out, i.Name)
		}
	}
	return out
}

func (s *State) trust(a Authority, now time.Time) (err error) {
	if slices.ContainsFunc(s.Trusted, func(b Authority) bool { return reflect.DeepEqual(a, b) }) {
		return nil
	}
	if slices.ContainsFunc(s.Trusted, a.isConfusableWith) {
		return ErrConfusableCA
	}
	s.Trusted, s.Extended = append(slices.Clone(s.Trusted), a), now.UTC().Truncate(time.Second)
	s.Anchors, err = anchors(s.Trusted)
	return err
}

// mayServe reports whether all parties trust the wanted certificate. A plain renewal waits for nothing, so that an
// unreachable instance cannot make the certificate expire.
func (s *State) mayServe(v View) (waiting []string, ok bool) {
	if len(v.Instances) == 0 || reflect.DeepEqual(s.Serving, &v.Want.Authority) {
		return nil, true
	}
	revision := Revision(s.Anchors, s.Served)
	waiting = v.names(func(i Instance) bool { return !i.Reachable || i.Revision != revision })
	return waiting, len(waiting) == 0 && v.Now.Sub(s.Extended) >= ClientDelay
}

// settle drops the other authorities once every instance presents Served.
func (s *State) settle(v View) (step Step, err error) {
	var keep []Authority
	if s.Serving != nil {
		keep = []Authority{*s.Serving}
	}
	revision, fingerprint := Revision(s.Anchors, s.Served), Presented(s.Served, v.Now)
	prunes := len(s.Trusted) > len(keep)
	step.Waiting = v.names(func(i Instance) bool {
		if !i.Reachable {
			return prunes
		}
		// The revision shows that the instance is not about to load an earlier certificate.
		return i.Fingerprint != fingerprint || prunes && i.Revision != revision
	})
	if step.Done = len(step.Waiting) == 0; step.Done && prunes {
		s.Trusted = keep
		s.Anchors, err = anchors(keep)
	}
	step.State = *s
	return step, err
}

// Presented returns the fingerprint of served, or "" if the instances present the operator's certificate because served
// is empty or has expired.
func Presented(served []byte, now time.Time) string {
	fingerprint, expiry := Describe(served)
	if now.Add(ExpiryMargin).After(expiry) {
		return ""
	}
	return fingerprint
}

// ClientCAs returns the CAs that applications need besides the operator's.
func (s *State) ClientCAs() []byte {
	var out []byte
	for _, a := range s.Trusted {
		if !bytes.Contains(out, a.ClientCA) {
			out = append(out, a.ClientCA...)
		}
	}
	return out
}
