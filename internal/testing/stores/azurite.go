// SPDX-License-Identifier: Apache-2.0

package stores

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
)

const (
	azureAccount = "keelson"
	// podToken is the ServiceAccount token that the token services accept.
	podToken = "token-of-the-pod"
	// entraClaims are what Azurite checks in an access token. It does not check the signature.
	entraClaims = `{"aud":"https://storage.azure.com","iss":"https://sts.windows.net/tenant/","iat":1,"nbf":1,"exp":4102444800}`
)

// Azurite starts Microsoft's emulator of Blob Storage with TLS, and a mock of Microsoft Entra ID.
func Azurite(t *testing.T) Server {
	t.Helper()
	encode := base64.RawURLEncoding.EncodeToString
	token := encode([]byte(`{"alg":"RS256","typ":"JWT"}`)) + "." + encode([]byte(entraClaims)) + ".c2lnbmF0dXJl"
	entra := httptest.NewTLSServer(entraHandler(token))
	t.Cleanup(entra.Close)
	// Azurite uses the mock's certificate, which is valid for loopback.
	private, err := x509.MarshalPKCS8PrivateKey(entra.TLS.Certificates[0].PrivateKey)
	must(t, err)
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: entra.Certificate().Raw})
	port, key := freePort(t), randomKey()
	endpoint := "https://127.0.0.1:" + port + "/" + azureAccount
	process{variable: "KEELSON_AZURITE", env: []string{"AZURITE_ACCOUNTS=" + azureAccount + ":" + key}, args: []string{
		"--blobHost", "127.0.0.1", "--blobPort", port, "--inMemoryPersistence", "--disableTelemetry", "--silent",
		"--oauth", "basic", "--cert", writeFile(t, certificate),
		"--key", writeFile(t, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})),
	}}.run(t, func(ctx context.Context) error {
		header := http.Header{"Authorization": {"Bearer " + token}, "X-Ms-Version": {"2021-12-02"}}
		return call(ctx, entra.Client(), "PUT "+endpoint+"/"+Bucket+"?restype=container", header, "")
	})
	return Server{ //nolint:gosec // names of keys
		Path: "azure://" + Bucket, EndpointKey: "AZURE_STORAGE_ENDPOINT", CredentialKey: "AZURE_STORAGE_KEY",
		WrongCredential: randomKey(), Client: entra.Client(),
		Secret: map[string]string{
			"AZURE_STORAGE_ACCOUNT": azureAccount, "AZURE_STORAGE_KEY": key, "AZURE_STORAGE_ENDPOINT": endpoint,
			"ca.crt": string(certificate),
		},
		Identity: map[string]string{
			"AZURE_CLIENT_ID": "client", "AZURE_TENANT_ID": "tenant", "AZURE_AUTHORITY_HOST": entra.URL + "/",
			"AZURE_FEDERATED_TOKEN_FILE": writeFile(t, []byte(podToken)),
		},
	}
}

func entraHandler(token string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if base := "https://" + r.Host + "/tenant"; r.URL.Path == "/tenant/v2.0/.well-known/openid-configuration" {
			err := json.NewEncoder(w).Encode(map[string]string{
				"issuer": base + "/v2.0", "authorization_endpoint": base + "/oauth2/v2.0/authorize", "token_endpoint": base + "/oauth2/v2.0/token",
			})
			if err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
			}
			return
		}
		for name, want := range map[string]string{
			"grant_type": "client_credentials", "scope": "https://storage.azure.com/.default", "client_id": "client",
			"client_assertion": podToken, "client_assertion_type": "urn:ietf:params:oauth:client-assertion-type:jwt-bearer",
		} {
			if r.URL.Path != "/tenant/oauth2/v2.0/token" || !slices.Contains(strings.Fields(r.PostFormValue(name)), want) {
				http.Error(w, `{"error":"invalid_client","error_description":"No matching federated identity"}`, http.StatusUnauthorized)
				return
			}
		}
		_, _ = fmt.Fprintf(w, `{"token_type":"Bearer","expires_in":3599,"access_token":%q}`, token)
	}
}

// SAS returns an account SAS token of an Azurite server with the given permissions, such as "rwdl".
func (s Server) SAS(t *testing.T, permissions string) string {
	t.Helper()
	const expiry, version = "2100-01-01T00:00:00Z", "2019-12-12"
	key, err := base64.StdEncoding.DecodeString(s.Secret[s.CredentialKey])
	must(t, err)
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(strings.Join([]string{azureAccount, permissions, "b", "co", "", expiry, "", "", version, ""}, "\n")))
	return url.Values{
		"sv": {version}, "ss": {"b"}, "srt": {"co"}, "sp": {permissions}, "se": {expiry},
		"sig": {base64.StdEncoding.EncodeToString(mac.Sum(nil))},
	}.Encode()
}
