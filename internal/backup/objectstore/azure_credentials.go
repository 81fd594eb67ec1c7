// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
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

func azureProvider(container string) provider[*azure] {
	return provider[*azure]{
		name: azureSecret,
		keys: []string{keyAzureAccount, keyAzureKey, keyAzureSAS, keyAzureEndpoint, keyAzureTier, keyAzureScope},
		connect: func(c Config, s secret, n network) (*azure, error) {
			a := &azure{container: container, tier: s[keyAzureTier], scope: s[keyAzureScope], transport: n.remote}
			if !slices.Contains([]string{"", "Hot", "Cool", "Cold"}, a.tier) {
				return nil, misconfigured("set %s in the Azure Secret to Hot, Cool or Cold, which can be read at once", keyAzureTier)
			}
			endpoint, err := azureEndpoint(s)
			if err != nil {
				return nil, err
			}
			a.base = endpoint + "/" + escape(container)
			return a, a.useCredentials(c, s)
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

// useCredentials has no fallback to the node's managed identity or to anonymous access.
func (a *azure) useCredentials(c Config, s secret) (err error) {
	switch {
	case s[keyAzureKey] != "":
		a.authorize, err = sharedKey(s[keyAzureAccount], s[keyAzureKey])
	case s[keyAzureSAS] != "":
		a.authorize, err = sharedAccessSignature(s[keyAzureSAS])
	case c.WebIdentity:
		a.identity, err = entraIdentity(a.transport)
		a.authorize = a.identity.authorize
	default:
		err = misconfigured("the Azure Secret is incomplete; add %s or %s, or set serviceAccountName for workload identity",
			keyAzureKey, keyAzureSAS)
	}
	return err
}

func sharedKey(account, encoded string) (func(*http.Request) error, error) {
	key, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return nil, misconfigured("%s in the Azure Secret is not an account key; copy the key alone, not the "+
			"connection string", keyAzureKey)
	}
	return func(r *http.Request) error {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(stringToSign(account, r)))
		r.Header.Set("Authorization", "SharedKey "+account+":"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
		return nil
	}, nil
}

// stringToSign follows "Authorize with Shared Key" of the Azure Storage REST API. Of the eleven standard headers that
// it covers, the requests of this package have only Content-Length, which is the third.
func stringToSign(account string, r *http.Request) string {
	var standard [11]string
	if r.ContentLength > 0 {
		standard[2] = strconv.FormatInt(r.ContentLength, 10)
	}
	lines := append([]string{r.Method}, standard[:]...)
	for _, name := range slices.Sorted(maps.Keys(r.Header)) {
		if strings.HasPrefix(name, "X-Ms-") {
			lines = append(lines, strings.ToLower(name)+":"+r.Header.Get(name))
		}
	}
	lines = append(lines, "/"+account+r.URL.EscapedPath())
	parameters := r.URL.Query()
	for _, name := range slices.Sorted(maps.Keys(parameters)) {
		lines = append(lines, name+":"+parameters.Get(name))
	}
	return strings.Join(lines, "\n")
}

func sharedAccessSignature(token string) (func(*http.Request) error, error) {
	parameters, err := url.ParseQuery(strings.TrimPrefix(token, "?"))
	if err != nil || !parameters.Has("sig") || !parameters.Has("sv") {
		return nil, misconfigured("%s in the Azure Secret is not a SAS token; copy what follows the question mark of "+
			"the SAS URL", keyAzureSAS)
	}
	return func(r *http.Request) error {
		r.URL.RawQuery = strings.TrimPrefix(r.URL.RawQuery+"&"+parameters.Encode(), "&")
		return nil
	}, nil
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
	address := strings.TrimRight(environment(envAzureAuthority), "/") + "/" + escape(environment(envAzureTenant)) +
		"/oauth2/v2.0/token"
	return &bearer{
		transport: transport, service: "Microsoft Entra ID",
		remedy: "check that the identity in " + envAzureClient + " has a federated credential for the ServiceAccount",
		request: func() (request, error) {
			token, err := readToken(envAzureTokenFile)
			return postForm(address, url.Values{
				"grant_type": {"client_credentials"}, "scope": {"https://storage.azure.com/.default"},
				"client_id": {environment(envAzureClient)}, "client_assertion": {token},
				"client_assertion_type": {"urn:ietf:params:oauth:client-assertion-type:jwt-bearer"},
			}), err
		},
	}, nil
}
