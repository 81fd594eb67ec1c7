// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
)

func regionalEndpoint(service, region string) string {
	if strings.HasPrefix(region, "cn-") {
		return "https://" + service + "." + region + ".amazonaws.com.cn"
	}
	return "https://" + service + "." + region + ".amazonaws.com"
}

// bucketRegion returns the Secret's region or else the pod's, unless S3 says that the bucket is in another one. Without
// a region, the client calls GetBucketLocation, which needs a further permission. This request needs none.
func bucketRegion(c Config, s secret, transport http.RoundTripper) (string, error) {
	const header = "X-Amz-Bucket-Region"
	own := environment(keyRegion)
	if s[keyRegion] != "" || s[keyEndpoint] != "" || own == "" {
		return s[keyRegion], nil
	}
	bucket, _, _ := strings.Cut(strings.TrimPrefix(c.Path, "s3://"), "/")
	ctx := context.Background() //nolint:forbidigo // all callers share the client; the stall guard bounds the request
	response, err := request{method: http.MethodHead, url: regionalEndpoint("s3", own) + "/" + escape(bucket)}.send(ctx, transport)
	if e, answered := errors.AsType[statusError](err); answered && !e.isTransient() {
		return cmp.Or(e.header.Get(header), own), nil
	}
	if err != nil {
		return "", fmt.Errorf("find the bucket's region, which %s in the S3 Secret can name: %w", keyRegion, err)
	}
	discard(response)
	return cmp.Or(response.Header.Get(header), own), nil
}
