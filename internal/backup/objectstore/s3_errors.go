// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
)

// errorCode returns the S3 error code, or "" if err is not a response from the server.
func errorCode(err error) string {
	response, _ := errors.AsType[minio.ErrorResponse](err)
	return response.Code
}

// classify marks the errors that a retry cannot fix and adds the remedy. Any other error is transient.
func (b *bucket) classify(err error) error {
	if err == nil || isFinal(err) {
		return err
	}
	if response, ok := errors.AsType[minio.ErrorResponse](err); ok {
		return b.classifyResponse(response)
	}
	if response, ok := errors.AsType[credentials.ErrorResponse](err); ok {
		return classifySTS(response)
	}
	return classifyTLS(err, s3Secret, keyEndpoint)
}

func (b *bucket) classifyResponse(response minio.ErrorResponse) error {
	err := fmt.Errorf("%s: %w", response.Code, response)
	switch response.Code {
	case minio.NoSuchKey:
		return ErrNotFound
	case minio.NoSuchBucket:
		return misconfigured("bucket %q does not exist; create it or correct the storage path: %w", b.name, err)
	case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidToken", "XAdminUserNotFound": // The last is versitygw's.
		return misconfigured("the server rejects the credentials; correct %s and %s in the S3 Secret: %w",
			keyAccessKey, keySecretKey, err)
	case "AuthorizationHeaderMalformed", "InvalidRegion", "PermanentRedirect":
		return misconfigured("the region or endpoint is wrong for bucket %q; correct %s and %s in the S3 Secret: %w",
			b.name, keyRegion, keyEndpoint, err)
	case "InvalidStorageClass":
		return misconfigured("the server does not have this storage class; correct %s in the S3 Secret: %w", keyStorageClass, err)
	case "KMS.NotFoundException", "KMS.DisabledException", "kms:KeyNotFound": // The last is MinIO's.
		return misconfigured("the server cannot use the KMS key; check %s in the S3 Secret: %w", keyKMSKey, err)
	case "RequestTimeTooSkewed":
		return final(fmt.Errorf("the clocks of this node and the S3 server differ; synchronize them: %w", err))
	case "RequestTimeout", "IncompleteBody", "OperationAborted", "ExpiredToken", "SlowDown":
		return err
	case "ExistingObjectIsDirectory", "ObjectParentIsFile":
		// A gateway to a file system reports these when a concurrent delete removes the key's empty directory.
		return err
	}
	return b.classifyStatus(response.StatusCode, err)
}

func (b *bucket) classifyStatus(status int, err error) error {
	switch status {
	case http.StatusUnauthorized, http.StatusForbidden:
		return misconfigured("access is denied; check the credentials in the S3 Secret, and allow them to list bucket %q "+
			"and to read, write and delete its objects: %w", b.name, err)
	case http.StatusProxyAuthRequired:
		return refusedByProxy(err)
	case http.StatusNotImplemented:
		return misconfigured("the server lacks a feature that the request needs; if the S3 Secret has %s, %s or %s, remove it "+
			"or enable it on the server: %w", keyEncryption, keyKMSKey, keyStorageClass, err)
	case http.StatusInsufficientStorage:
		return final(fmt.Errorf("the S3 server %w; add capacity or shorten the retention: %w", ErrFull, err))
	case http.StatusRequestTimeout, http.StatusTooManyRequests:
		return err
	}
	if status >= http.StatusMultipleChoices && status < http.StatusInternalServerError {
		return final(err)
	}
	return err
}

func classifySTS(response credentials.ErrorResponse) error {
	switch response.STSError.Code {
	case "AccessDenied", "InvalidIdentityToken", "IDPRejectedClaim", "InvalidParameterValue", "ValidationError":
		return misconfigured("STS rejects the web identity; check that the role in %s trusts the ServiceAccount: %s: %w",
			envRole, response.STSError.Code, response)
	}
	return response
}
