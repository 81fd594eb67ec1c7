// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"net/http"
	"time"

	"cloud.google.com/go/compute/metadata"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/google"
)

const gcsSecret = "GCS Secret"

// Keys of the GCS Secret.
const (
	keyGCSKey      = "credentials.json"
	keyGCSEndpoint = "GCS_ENDPOINT_URL"
	keyGCSClass    = "GCS_STORAGE_CLASS"
	keyGCSKMSKey   = "GCS_KMS_KEY_NAME"
)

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
// google.ComputeTokenSource would probe for that server, and has its own transport.
func gkeIdentity(transport http.RoundTripper) *bearer {
	return &bearer{
		transport: transport, service: "the GKE metadata server",
		remedy: "check that the node pool has workload identity, and the ServiceAccount's IAM binding",
		fetch: func(ctx context.Context, c *http.Client) (*oauth2.Token, error) {
			token := &oauth2.Token{}
			text, err := metadata.NewClient(c).GetWithContext(ctx, "instance/service-accounts/default/token")
			if err == nil {
				err = json.Unmarshal([]byte(text), token)
			}
			token.Expiry = now().Add(time.Duration(token.ExpiresIn) * time.Second)
			return token, err
		},
	}
}

// serviceAccountKey accepts no other type of credentials, which could name any URL or program. It does not pass on the
// errors of parsers, which can quote the key.
func serviceAccountKey(text string, transport http.RoundTripper) (*bearer, error) {
	key, err := google.JWTConfigFromJSON([]byte(text), "https://www.googleapis.com/auth/devstorage.read_write")
	if err != nil || key.Email == "" || !isPrivateKey(key.PrivateKey) {
		return nil, misconfigured("%s in the GCS Secret is not a service account key; store the unchanged JSON file of "+
			`the type "service_account"`, keyGCSKey)
	}
	return &bearer{
		transport: transport, service: "Google's token service",
		remedy: "check that the key in " + keyGCSKey + " of the GCS Secret still exists, and the node's clock",
		fetch: func(ctx context.Context, c *http.Client) (*oauth2.Token, error) {
			return key.TokenSource(context.WithValue(ctx, oauth2.HTTPClient, c)).Token()
		},
	}, nil
}

func isPrivateKey(text []byte) bool {
	block, _ := pem.Decode(text)
	if block == nil {
		return false
	}
	_, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	return err == nil
}
