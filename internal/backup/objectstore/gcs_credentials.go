// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"cmp"
	"crypto"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"net/http"
	"net/url"
	"time"
)

const gcsSecret = "GCS Secret"

// Keys of the GCS Secret.
const (
	keyGCSKey      = "credentials.json"
	keyGCSEndpoint = "GCS_ENDPOINT_URL"
	keyGCSClass    = "GCS_STORAGE_CLASS"
	keyGCSKMSKey   = "GCS_KMS_KEY_NAME"
)

// envMetadataHost replaces the address of the GKE metadata server, as it does in Google's libraries.
const envMetadataHost = "GCE_METADATA_HOST"

func gcsProvider(bucket string) provider[*gcs] {
	return provider[*gcs]{
		name: gcsSecret,
		keys: []string{keyGCSKey, keyGCSEndpoint, keyGCSClass, keyGCSKMSKey},
		connect: func(c Config, s secret, n network) (g *gcs, err error) {
			g = &gcs{bucket: bucket, class: s[keyGCSClass], kmsKey: s[keyGCSKMSKey], transport: n.remote}
			g.endpoint, err = parseServiceURL(cmp.Or(s[keyGCSEndpoint], "https://storage.googleapis.com"), keyGCSEndpoint, gcsSecret)
			switch {
			case err != nil:
			case s[keyGCSKey] != "":
				g.identity, err = serviceAccountKey(s[keyGCSKey], n.remote)
			case c.WebIdentity:
				g.identity = gkeIdentity(n.node)
			default:
				err = misconfigured("the GCS Secret is missing or incomplete; create it with a service account key in %s, "+
					"or set serviceAccountName for workload identity", keyGCSKey)
			}
			return g, err
		},
	}
}

// gkeIdentity asks the GKE metadata server, which is the only interface of Workload Identity Federation for GKE.
func gkeIdentity(transport http.RoundTripper) *bearer {
	host := cmp.Or(environment(envMetadataHost), "metadata.google.internal")
	return &bearer{
		transport: transport, service: "the GKE metadata server",
		remedy: "check that the node pool has workload identity, and the ServiceAccount's IAM binding",
		request: func() (request, error) {
			return request{
				method: http.MethodGet, url: "http://" + host + "/computeMetadata/v1/instance/service-accounts/default/token",
				header: http.Header{"Metadata-Flavor": {"Google"}},
			}, nil
		},
	}
}

// keyFile is a service account key as Google issues it.
type keyFile struct {
	Type     string `json:"type"`
	Email    string `json:"client_email"`
	KeyID    string `json:"private_key_id"`
	PEM      string `json:"private_key"`
	TokenURI string `json:"token_uri"`
}

// serviceAccountKey does not pass on the errors of parsers, which can quote the key.
func serviceAccountKey(text string, transport http.RoundTripper) (*bearer, error) {
	var file keyFile
	var key *rsa.PrivateKey
	if json.Unmarshal([]byte(text), &file) == nil && file.Type == "service_account" {
		if block, _ := pem.Decode([]byte(file.PEM)); block != nil {
			parsed, _ := x509.ParsePKCS8PrivateKey(block.Bytes)
			key, _ = parsed.(*rsa.PrivateKey)
		}
	}
	if key == nil || file.Email == "" || file.TokenURI == "" {
		return nil, misconfigured("%s in the GCS Secret is not a service account key; store the unchanged JSON file of "+
			`the type "service_account"`, keyGCSKey)
	}
	return &bearer{
		transport: transport, service: "Google's token service",
		remedy: "check that the key in " + keyGCSKey + " of the GCS Secret still exists, and the node's clock",
		request: func() (request, error) {
			assertion, err := file.assertion(key, now())
			return postForm(file.TokenURI, url.Values{
				"grant_type": {"urn:ietf:params:oauth:grant-type:jwt-bearer"}, "assertion": {assertion},
			}), err
		},
	}, nil
}

// assertion returns the signed JWT of RFC 7523.
func (f keyFile) assertion(key *rsa.PrivateKey, at time.Time) (string, error) {
	encode := base64.RawURLEncoding.EncodeToString
	// The token service refuses a JWT from the future, and this node's clock may be ahead.
	issued := at.Add(-time.Minute)
	header, _ := json.Marshal(map[string]string{"alg": "RS256", "typ": "JWT", "kid": f.KeyID}) //nolint:errchkjson // only strings
	claims, _ := json.Marshal(map[string]any{                                                  //nolint:errchkjson // only strings and numbers
		"iss": f.Email, "aud": f.TokenURI, "iat": issued.Unix(), "exp": issued.Add(time.Hour).Unix(),
		"scope": "https://www.googleapis.com/auth/devstorage.read_write",
	})
	signed := encode(header) + "." + encode(claims)
	digest := sha256.Sum256([]byte(signed))
	signature, err := rsa.SignPKCS1v15(nil, key, crypto.SHA256, digest[:])
	if err != nil {
		return "", misconfigured("cannot sign with the key in %s of the GCS Secret: %w", keyGCSKey, err)
	}
	return signed + "." + encode(signature), nil
}
