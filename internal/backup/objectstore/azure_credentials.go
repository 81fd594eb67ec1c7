// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"
	"golang.org/x/oauth2"
)

const azureSecret = "Azure Secret"

// Keys of the Azure Secret.
const (
	keyAzureAccount  = "AZURE_STORAGE_ACCOUNT"
	keyAzureKey      = "AZURE_STORAGE_KEY"
	keyAzureSAS      = "AZURE_STORAGE_SAS_TOKEN"
	keyAzureEndpoint = "AZURE_STORAGE_ENDPOINT"
	keyAzureTier     = "AZURE_STORAGE_ACCESS_TIER"
	keyAzureScope    = "AZURE_STORAGE_ENCRYPTION_SCOPE"
)

// Environment variables that the webhook of Microsoft Entra Workload ID adds to a pod.
const (
	envAzureClient    = "AZURE_CLIENT_ID"
	envAzureTenant    = "AZURE_TENANT_ID"
	envAzureTokenFile = "AZURE_FEDERATED_TOKEN_FILE"
	envAzureAuthority = "AZURE_AUTHORITY_HOST"
)

func azureProvider(name string) provider[*azure] {
	return provider[*azure]{
		name: azureSecret,
		keys: []string{keyAzureAccount, keyAzureKey, keyAzureSAS, keyAzureEndpoint, keyAzureTier, keyAzureScope},
		connect: func(c Config, s secret, n network) (*azure, error) {
			a := &azure{name: name, tier: s[keyAzureTier], scope: s[keyAzureScope], transport: n.remote}
			if !slices.Contains([]string{"", "Hot", "Cool", "Cold"}, a.tier) {
				return nil, misconfigured("set %s in the Azure Secret to Hot, Cool or Cold, which can be read at once", keyAzureTier)
			}
			endpoint, err := azureEndpoint(s)
			if err != nil {
				return nil, err
			}
			a.client, err = a.newClient(endpoint+"/"+escape(name), c, s)
			return a, err
		},
	}
}

func azureEndpoint(s secret) (string, error) {
	// The name becomes part of a host name, so other characters could select another server.
	account := s[keyAzureAccount]
	if account == "" || strings.Trim(account, "abcdefghijklmnopqrstuvwxyz0123456789") != "" {
		return "", misconfigured("set %s in the Azure Secret to the name of the storage account, which has only "+
			"lower-case letters and digits", keyAzureAccount)
	}
	return parseServiceURL(cmp.Or(s[keyAzureEndpoint], "https://"+account+".blob.core.windows.net"), keyAzureEndpoint, azureSecret)
}

// azureOptions leaves retries to limits.retry.
func azureOptions(transport policy.Transporter) policy.ClientOptions {
	return policy.ClientOptions{Transport: transport, Retry: policy.RetryOptions{MaxRetries: -1}}
}

// pinVersion keeps an update of the library from asking for a version of the API that a server does not have yet.
type pinVersion struct{}

func (pinVersion) Do(r *policy.Request) (*http.Response, error) {
	const azureVersion = "2021-12-02"                                      // the first that has the Cold tier
	maps.Copy(r.Raw().Header, http.Header{"x-ms-version": {azureVersion}}) // the library's keys are in lower case
	return r.Next()
}

// newClient has no fallback to the node's managed identity or to anonymous access.
func (a *azure) newClient(address string, c Config, s secret) (_ *container.Client, err error) {
	options := &container.ClientOptions{ClientOptions: azureOptions(a)}
	options.PerCallPolicies = []policy.Policy{pinVersion{}}
	switch {
	case s[keyAzureKey] != "":
		key, err := container.NewSharedKeyCredential(s[keyAzureAccount], s[keyAzureKey])
		if err != nil {
			return nil, misconfigured("%s in the Azure Secret is not an account key; copy the key alone, not the "+
				"connection string", keyAzureKey)
		}
		return container.NewClientWithSharedKeyCredential(address, key, options)
	case s[keyAzureSAS] != "":
		parameters, err := url.ParseQuery(strings.TrimPrefix(s[keyAzureSAS], "?"))
		if err != nil || !parameters.Has("sig") || !parameters.Has("sv") {
			return nil, misconfigured("%s in the Azure Secret is not a SAS token; copy what follows the question mark of "+
				"the SAS URL", keyAzureSAS)
		}
		return container.NewClientWithNoCredential(address+"?"+parameters.Encode(), options)
	case c.WebIdentity:
		if a.identity, err = entraIdentity(a.transport); err != nil {
			return nil, err
		}
		return container.NewClientWithNoCredential(address, options)
	}
	return nil, misconfigured("the Azure Secret is incomplete; add %s or %s, or set serviceAccountName for workload identity",
		keyAzureKey, keyAzureSAS)
}

// entraIdentity exchanges the pod's ServiceAccount token for an access token.
func entraIdentity(transport http.RoundTripper) (*bearer, error) {
	for _, name := range []string{envAzureClient, envAzureTenant, envAzureTokenFile, envAzureAuthority} {
		if environment(name) == "" {
			return nil, misconfigured("the pod has no workload identity (%s is not set); enable it in the Kubernetes "+
				"cluster and annotate the ServiceAccount with azure.workload.identity/client-id, or add %s to the "+
				"Azure Secret", name, keyAzureKey)
		}
	}
	return &bearer{
		transport: transport, service: "Microsoft Entra ID", fetch: entraToken,
		remedy: "check that the identity in " + envAzureClient + " has a federated credential for the ServiceAccount",
	}, nil
}

// entraToken makes a new credential each time, because one would return a refused token from its cache.
func entraToken(ctx context.Context, c *http.Client) (*oauth2.Token, error) {
	if _, err := readToken(envAzureTokenFile); err != nil {
		return nil, err
	}
	// Instance discovery would ask the public cloud about the authority that the platform has named.
	credential, err := azidentity.NewWorkloadIdentityCredential(&azidentity.WorkloadIdentityCredentialOptions{
		ClientOptions: azureOptions(c), DisableInstanceDiscovery: true,
	})
	if err != nil {
		return nil, misconfigured("the pod's workload identity is invalid; check the ServiceAccount's annotations: %w", err)
	}
	ctx = policy.WithCaptureResponse(ctx, new(*http.Response)) // the caller would take these responses for the store's
	token, err := credential.GetToken(ctx, policy.TokenRequestOptions{Scopes: []string{"https://storage.azure.com/.default"}})
	return &oauth2.Token{AccessToken: token.Token, Expiry: token.ExpiresOn}, err
}
