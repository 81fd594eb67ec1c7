// SPDX-License-Identifier: Apache-2.0

package stores

import (
	"context"
	"crypto/rand"
	"net/http"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
)

// KMSKey is the name of the key in MinIO's built-in KMS.
const KMSKey = "backup-key"

// MinIO starts a server whose bucket is versioned, and locks each new version for a day in compliance mode. The
// client has the server's root credentials.
func MinIO(t *testing.T) (Server, *minio.Client) {
	t.Helper()
	address, user, password := "127.0.0.1:"+freePort(t), rand.Text(), rand.Text()
	client, err := minio.New(address, &minio.Options{
		Creds: credentials.NewStaticV4(user, password, ""), Region: "us-east-1", MaxRetries: 1,
	})
	must(t, err)
	process{variable: "KEELSON_MINIO", args: []string{"server", "--quiet", "--address", address, "data"}, env: []string{
		"MINIO_ROOT_USER=" + user, "MINIO_ROOT_PASSWORD=" + password, "MINIO_KMS_SECRET_KEY=" + KMSKey + ":" + randomKey(),
		"MINIO_UPDATE=off", "MINIO_BROWSER=off",
	}}.run(t, func(ctx context.Context) error {
		return client.MakeBucket(ctx, Bucket, minio.MakeBucketOptions{ObjectLocking: true})
	})
	must(t, client.SetObjectLockConfig(t.Context(), Bucket, new(minio.Compliance), new(uint(1)), new(minio.Days)))
	return Server{ //nolint:gosec // names of keys
		Path: "s3://" + Bucket, EndpointKey: "AWS_ENDPOINT_URL", CredentialKey: "AWS_SECRET_ACCESS_KEY",
		WrongCredential: rand.Text(), Client: http.DefaultClient,
		Secret: map[string]string{
			"AWS_ACCESS_KEY_ID": user, "AWS_SECRET_ACCESS_KEY": password, "AWS_ENDPOINT_URL": "http://" + address,
			"AWS_REGION": "us-east-1",
		},
	}, client
}
