// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"context"
	"errors"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

// Environment variables that EKS adds to a pod whose ServiceAccount has a Pod Identity association.
const (
	envAgent          = "AWS_CONTAINER_CREDENTIALS_FULL_URI"
	envAgentTokenFile = "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE" //nolint:gosec // the name of a variable
)

// podIdentity obtains credentials from the EKS Pod Identity Agent. The provider of minio-go is not used, because it
// falls back to the instance metadata service.
type podIdentity struct {
	credentials.Expiry
	agent     string
	transport http.RoundTripper
}

func newPodIdentity(agent string, transport http.RoundTripper) (*credentials.Credentials, error) {
	if !isAgent(agent) {
		return nil, misconfigured("%s must be the address of the EKS Pod Identity Agent, a loopback address or an "+
			"https URL, because the pod's token is sent to it", envAgent)
	}
	return credentials.New(&podIdentity{agent: agent, transport: transport}), nil
}

// isAgent applies the rule of the AWS SDKs.
func isAgent(text string) bool {
	u, err := url.Parse(text)
	if err != nil || !isHTTP(u) {
		return false
	}
	address, _ := netip.ParseAddr(u.Hostname())
	return u.Scheme == "https" || address.IsLoopback() ||
		slices.Contains([]string{"localhost", "169.254.170.23", "fd00:ec2::23"}, u.Hostname())
}

func (p *podIdentity) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	return p.Retrieve()
}

func (p *podIdentity) Retrieve() (credentials.Value, error) {
	token, err := readToken(envAgentTokenFile)
	if err != nil {
		return credentials.Value{}, err
	}
	var answer struct {
		AccessKeyID, SecretAccessKey, Token string
		Expiration                          time.Time
	}
	r := request{method: http.MethodGet, url: p.agent, header: http.Header{"Authorization": {token}}}
	ctx := context.Background() //nolint:forbidigo // Retrieve has no context; the stall guard bounds the request
	if err := r.decode(ctx, p.transport, &answer); err != nil {
		return credentials.Value{}, classifyToken(err, "the EKS Pod Identity Agent",
			"check the ServiceAccount's association and the trust policy of its role")
	}
	if answer.AccessKeyID == "" || answer.SecretAccessKey == "" {
		return credentials.Value{}, errors.New("the EKS Pod Identity Agent returned no credentials")
	}
	p.SetExpiration(answer.Expiration, credentials.DefaultExpiryWindow)
	return credentials.Value{
		AccessKeyID: answer.AccessKeyID, SecretAccessKey: answer.SecretAccessKey, SessionToken: answer.Token,
		Expiration: answer.Expiration, SignerType: credentials.SignatureV4,
	}, nil
}
