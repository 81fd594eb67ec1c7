// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"
)

// Keys of the S3 Secret.
const (
	keyAccessKey   = "AWS_ACCESS_KEY_ID"
	keySecretKey   = "AWS_SECRET_ACCESS_KEY" //nolint:gosec // the name of a key
	keySession     = "AWS_SESSION_TOKEN"
	keyEndpoint    = "AWS_ENDPOINT_URL"
	keySTSEndpoint = "AWS_ENDPOINT_URL_STS"
	keyRegion      = "AWS_REGION"
	keyCA          = "ca.crt"
)

// Environment variables that the platform's workload identity webhook adds to a pod.
const (
	envRole      = "AWS_ROLE_ARN"
	envTokenFile = "AWS_WEB_IDENTITY_TOKEN_FILE" //nolint:gosec // the name of a variable
)

// settings is the content of the S3 Secret.
type settings struct {
	accessKey, secretKey, session, endpoint, stsEndpoint, region, ca string
}

// readSettings reads until two results agree. The kubelet can replace the Secret between two files, and an old access
// key with a new secret key would be reported as wrong credentials.
func readSettings(dir string) (settings, error) {
	var previous settings
	for dir != "" {
		current, err := readSettingsOnce(dir)
		if err != nil || current == previous {
			return current, err
		}
		previous = current
	}
	return previous, nil
}

func readSettingsOnce(dir string) (settings, error) {
	var s settings
	for key, value := range map[string]*string{
		keyAccessKey: &s.accessKey, keySecretKey: &s.secretKey, keySession: &s.session,
		keyEndpoint: &s.endpoint, keySTSEndpoint: &s.stsEndpoint, keyRegion: &s.region, keyCA: &s.ca,
	} {
		text, err := os.ReadFile(filepath.Join(dir, key)) //nolint:gosec // the mounted Secret
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return settings{}, misconfigured("cannot read the S3 Secret: %w", err)
		}
		*value = strings.TrimSpace(string(text))
	}
	return s, nil
}

// connector provides a client for the current content of the S3 Secret.
type connector struct {
	config Config

	mu        sync.Mutex
	settings  settings
	core      *minio.Core
	transport *http.Transport
}

func (c *connector) client(stall time.Duration) (*minio.Core, error) {
	s, err := readSettings(c.config.CredentialsDir)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.core != nil && s == c.settings {
		return c.core, nil
	}
	transport, err := newTransport(s.ca)
	if err != nil {
		return nil, err
	}
	core, err := c.newClient(s, stallGuard{next: transport, timeout: stall})
	if err != nil {
		return nil, err
	}
	if c.transport != nil {
		c.transport.CloseIdleConnections()
	}
	c.settings, c.core, c.transport = s, core, transport
	return core, nil
}

func (c *connector) newClient(s settings, transport http.RoundTripper) (*minio.Core, error) {
	endpoint, err := parseEndpoint(cmp.Or(s.endpoint, "https://s3.amazonaws.com"))
	if err != nil {
		return nil, err
	}
	creds, err := c.credentials(s, endpoint)
	if err != nil {
		return nil, err
	}
	core, err := minio.NewCore(endpoint.Host, &minio.Options{
		Creds: creds, Secure: endpoint.Scheme == "https", Region: s.region, Transport: transport,
		MaxRetries: 1, // One attempt: limits.retry repeats it.
	})
	if err != nil {
		return nil, misconfigured("correct %s in the S3 Secret: %w", keyEndpoint, err)
	}
	// Dual-stack host names bypass the private DNS of a VPC endpoint.
	core.SetS3EnableDualstack(false)
	return core, nil
}

// parseEndpoint does not quote the text in its error, because a URL can contain a password.
func parseEndpoint(text string) (*url.URL, error) {
	if !strings.Contains(text, "://") {
		text = "https://" + text
	}
	u, err := url.Parse(strings.TrimRight(text, "/"))
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.Path != "" || u.User != nil {
		return nil, misconfigured("set %s in the S3 Secret to https://HOST[:PORT] or http://HOST[:PORT], "+
			"without a bucket or a path", keyEndpoint)
	}
	return u, nil
}

// credentials returns the Secret's keys or a web identity. There is deliberately no provider chain: it would end in
// the node's instance metadata service or in anonymous access.
func (c *connector) credentials(s settings, endpoint *url.URL) (*credentials.Credentials, error) {
	switch {
	case s.accessKey != "" && s.secretKey != "":
		return credentials.NewStaticV4(s.accessKey, s.secretKey, s.session), nil
	case c.config.WebIdentity && s.accessKey == "" && s.secretKey == "":
		return webIdentity(stsEndpoint(s, endpoint))
	}
	return nil, misconfigured("the S3 Secret is missing or incomplete; create it with the keys %s and %s",
		keyAccessKey, keySecretKey)
}

// stsEndpoint assumes that a server other than AWS serves STS on its S3 endpoint, as MinIO and Ceph do.
func stsEndpoint(s settings, endpoint *url.URL) string {
	region := cmp.Or(s.region, s3utils.GetRegionFromURL(*endpoint), environment(keyRegion))
	switch {
	case s.stsEndpoint != "":
		return s.stsEndpoint
	case !s3utils.IsAmazonEndpoint(*endpoint):
		return endpoint.String()
	case region == "":
		return "https://sts.amazonaws.com"
	case strings.HasPrefix(region, "cn-"):
		return "https://sts." + region + ".amazonaws.com.cn"
	}
	return "https://sts." + region + ".amazonaws.com"
}

func webIdentity(endpoint string) (*credentials.Credentials, error) {
	role, tokenFile := environment(envRole), environment(envTokenFile)
	if role == "" || tokenFile == "" {
		return nil, misconfigured("the pod has no web identity (%s and %s are not set); bind its ServiceAccount to "+
			"a role, or add %s and %s to the S3 Secret", envRole, envTokenFile, keyAccessKey, keySecretKey)
	}
	return credentials.New(&credentials.STSWebIdentity{
		STSEndpoint: endpoint,
		RoleARN:     role,
		GetWebIDTokenExpiry: func() (*credentials.WebIdentityToken, error) {
			token, err := os.ReadFile(tokenFile) //nolint:gosec // the projected token
			if err != nil {
				return nil, misconfigured("cannot read the web identity token; check %s: %w", envTokenFile, err)
			}
			return &credentials.WebIdentityToken{Token: strings.TrimSpace(string(token))}, nil
		},
	}), nil
}

func environment(name string) string {
	return os.Getenv(name) //nolint:forbidigo // set by the platform, not by the operator
}

func newTransport(ca string) (*http.Transport, error) {
	transport := &http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		TLSClientConfig:     &tls.Config{MinVersion: tls.VersionTLS12},
		MaxIdleConnsPerHost: parallelDeletes,
		IdleConnTimeout:     time.Minute,
		DisableCompression:  true,
	}
	if ca == "" {
		return transport, nil
	}
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if !roots.AppendCertsFromPEM([]byte(ca)) {
		return nil, misconfigured("%s in the S3 Secret contains no PEM certificate; correct or remove it", keyCA)
	}
	transport.TLSClientConfig.RootCAs = roots
	return transport, nil
}
