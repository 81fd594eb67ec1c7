// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"cmp"
	"net/url"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"
)

const s3Secret = "S3 Secret"

// Keys of the S3 Secret.
const (
	keyAccessKey    = "AWS_ACCESS_KEY_ID"
	keySecretKey    = "AWS_SECRET_ACCESS_KEY" //nolint:gosec // the name of a key
	keySession      = "AWS_SESSION_TOKEN"
	keyEndpoint     = "AWS_ENDPOINT_URL"
	keySTSEndpoint  = "AWS_ENDPOINT_URL_STS"
	keyRegion       = "AWS_REGION"
	keyEncryption   = "AWS_SERVER_SIDE_ENCRYPTION"
	keyKMSKey       = "AWS_SSE_KMS_KEY_ID"
	keyStorageClass = "AWS_STORAGE_CLASS"
)

// Environment variables that the platform's workload identity webhook adds to a pod.
const (
	envRole      = "AWS_ROLE_ARN"
	envTokenFile = "AWS_WEB_IDENTITY_TOKEN_FILE" //nolint:gosec // the name of a variable
)

func s3Provider() provider[*s3Client] {
	return provider[*s3Client]{name: s3Secret, connect: connectS3, keys: []string{
		keyAccessKey, keySecretKey, keySession, keyEndpoint, keySTSEndpoint, keyRegion,
		keyEncryption, keyKMSKey, keyStorageClass,
	}}
}

// s3Client is a client for one content of the S3 Secret.
type s3Client struct {
	*minio.Core
	// create has the options of a request that creates an object.
	create minio.PutObjectOptions
}

func connectS3(c Config, s secret, n network) (*s3Client, error) {
	endpoint, err := parseEndpoint(cmp.Or(s[keyEndpoint], "https://s3.amazonaws.com"))
	if err != nil {
		return nil, err
	}
	creds, err := s3Credentials(c, s, endpoint, n)
	if err != nil {
		return nil, err
	}
	create, err := createOptions(s)
	if err != nil {
		return nil, err
	}
	region, err := bucketRegion(c, s, n.remote)
	if err != nil {
		return nil, err
	}
	core, err := minio.NewCore(endpoint.Host, &minio.Options{
		Creds: creds, Secure: endpoint.Scheme == "https", Region: region, Transport: n.remote,
		MaxRetries: 1, // One attempt: limits.retry repeats it.
	})
	if err != nil {
		return nil, misconfigured("correct %s in the S3 Secret: %w", keyEndpoint, err)
	}
	// Dual-stack host names bypass the private DNS of a VPC endpoint.
	core.SetS3EnableDualstack(false)
	return &s3Client{Core: core, create: create}, nil
}

// parseEndpoint does not quote the text in its error, because a URL can contain a password.
func parseEndpoint(text string) (*url.URL, error) {
	if !strings.Contains(text, "://") {
		text = "https://" + text
	}
	u, err := url.Parse(strings.TrimRight(text, "/"))
	if err != nil || !isHTTP(u) || u.Path != "" || u.User != nil {
		return nil, misconfigured("set %s in the S3 Secret to https://HOST[:PORT] or http://HOST[:PORT], "+
			"without a bucket or a path", keyEndpoint)
	}
	return u, nil
}

// s3Credentials returns the Secret's keys or the pod's identity. There is deliberately no provider chain: it would end
// in the node's instance metadata service or in anonymous access.
func s3Credentials(c Config, s secret, endpoint *url.URL, n network) (*credentials.Credentials, error) {
	if s[keyAccessKey] != "" && s[keySecretKey] != "" {
		return credentials.NewStaticV4(s[keyAccessKey], s[keySecretKey], s[keySession]), nil
	}
	if c.WebIdentity && s[keyAccessKey] == "" && s[keySecretKey] == "" {
		if environment(envTokenFile) == "" && environment(envAgent) != "" {
			return newPodIdentity(environment(envAgent), n.node)
		}
		return webIdentity(stsEndpoint(s, endpoint))
	}
	return nil, misconfigured("the S3 Secret is missing or incomplete; create it with the keys %s and %s",
		keyAccessKey, keySecretKey)
}

// stsEndpoint assumes that a server other than AWS serves STS on its S3 endpoint, as MinIO and Ceph do.
func stsEndpoint(s secret, endpoint *url.URL) string {
	region := cmp.Or(s[keyRegion], s3utils.GetRegionFromURL(*endpoint), environment(keyRegion))
	switch {
	case s[keySTSEndpoint] != "":
		return s[keySTSEndpoint]
	case !s3utils.IsAmazonEndpoint(*endpoint):
		return endpoint.String()
	case region == "":
		return "https://sts.amazonaws.com"
	}
	return regionalEndpoint("sts", region)
}

func webIdentity(endpoint string) (*credentials.Credentials, error) {
	role := environment(envRole)
	if role == "" || environment(envTokenFile) == "" {
		return nil, misconfigured("the pod has no web identity (neither %s and %s nor %s are set); bind its "+
			"ServiceAccount to a role, or add %s and %s to the S3 Secret",
			envRole, envTokenFile, envAgent, keyAccessKey, keySecretKey)
	}
	return credentials.New(&credentials.STSWebIdentity{
		STSEndpoint: endpoint,
		RoleARN:     role,
		GetWebIDTokenExpiry: func() (*credentials.WebIdentityToken, error) {
			token, err := readToken(envTokenFile)
			return &credentials.WebIdentityToken{Token: token}, err
		},
	}), nil
}
