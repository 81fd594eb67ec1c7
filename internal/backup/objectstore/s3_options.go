// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"crypto/md5" //nolint:gosec // S3 defines this checksum
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/encrypt"
)

// createOptions returns the encryption and the storage class that the Secret asks for.
func createOptions(s secret) (minio.PutObjectOptions, error) {
	options := minio.PutObjectOptions{DisableContentSha256: true, StorageClass: s[keyStorageClass]}
	if slices.Contains([]string{"GLACIER", "DEEP_ARCHIVE"}, strings.ToUpper(options.StorageClass)) {
		return options, misconfigured("objects of the class %s cannot be read at once; set %s in the S3 Secret to "+
			"another class, such as STANDARD_IA", options.StorageClass, keyStorageClass)
	}
	e := serverSide{algorithm: s[keyEncryption], key: s[keyKMSKey]}
	switch {
	case e == serverSide{}:
		return options, nil
	case e == serverSide{algorithm: "AES256"}, e.algorithm == "aws:kms", e.algorithm == "aws:kms:dsse":
		options.ServerSideEncryption = e
		return options, nil
	}
	return options, misconfigured("set %s in the S3 Secret to AES256, aws:kms or aws:kms:dsse; %s needs one of the "+
		"last two", keyEncryption, keyKMSKey)
}

// serverSide is encryption with a key that the server holds.
type serverSide struct{ algorithm, key string }

func (e serverSide) Type() encrypt.Type {
	if e.algorithm == "AES256" {
		return encrypt.S3
	}
	return encrypt.KMS
}

func (e serverSide) Marshal(header http.Header) {
	header.Set(encrypt.SseGenericHeader, e.algorithm)
	if e.key != "" {
		header.Set(encrypt.SseKmsKeyID, e.key)
	}
}

// sendChecked is send with the Content-MD5 that a bucket with Object Lock requires. The checksum costs a second pass
// over the data, and the bucket's settings need a further permission, so it is added once an upload has failed without
// it. A broken connection counts, because a server may close it before its refusal is read.
func (b *bucket) sendChecked(content *io.SectionReader, request func(body io.Reader, checksum string) error) error {
	if !b.needsChecksum.Load() {
		err := send(io.NewSectionReader(content, 0, content.Size()), func(body io.Reader) error { return request(body, "") })
		response, answered := errors.AsType[minio.ErrorResponse](err)
		refused := slices.Contains([]int{http.StatusBadRequest, http.StatusLengthRequired}, response.StatusCode)
		if refused || err != nil && !answered && !isFinal(err) {
			b.needsChecksum.Store(true)
		}
		if !refused {
			return err
		}
	}
	hash := md5.New() //nolint:gosec // S3 defines this checksum
	if _, err := io.CopyN(hash, io.NewSectionReader(content, 0, content.Size()), content.Size()); err != nil {
		return final(fmt.Errorf("read the content: %w", shortContent(err)))
	}
	checksum := base64.StdEncoding.EncodeToString(hash.Sum(nil))
	return send(content, func(body io.Reader) error { return request(body, checksum) })
}
