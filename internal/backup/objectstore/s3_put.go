// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"sync"
	"time"

	"github.com/minio/minio-go/v7"
	"golang.org/x/sync/errgroup"
)

const (
	// maxParts is the S3 limit for one multipart upload.
	maxParts      = 10000
	parallelParts = 4
)

// Put streams from content without buffering it. The callers record a SHA-256 of what they store.
func (b *bucket) Put(ctx context.Context, key string, content io.ReaderAt, size int64) error {
	if err := checkKey(key); err != nil {
		return err
	}
	if size > b.limits.singlePut {
		err := b.putMultipart(ctx, key, content, size)
		// If the response to the completion is lost, its retry finds no upload, and the outcome is unknown.
		if errorCode(err) == minio.NoSuchUpload {
			err = b.putMultipart(ctx, key, content, size)
		}
		return err
	}
	return b.do(ctx, "write "+key, func(client *s3Client) error {
		err := b.sendChecked(io.NewSectionReader(content, 0, size), func(body io.Reader, checksum string) error {
			_, err := client.PutObject(ctx, b.name, b.prefix+key, body, size, checksum, "", client.create)
			return err
		})
		return b.findRejection(ctx, client, key, err)
	})
}

// findRejection looks for the cause of a failed upload with a request that has no body. A server that rejects an upload
// may close the connection before the client reads the response, and wrong credentials would then be retried. If it
// denies only the upload, the credentials are right.
func (b *bucket) findRejection(ctx context.Context, client *s3Client, key string, err error) error {
	denied := errorCode(err) == minio.AccessDenied
	if !denied && (errorCode(err) != "" || !isBroken(err)) {
		return err
	}
	for info := range client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: b.prefix + key, MaxKeys: 1}) {
		if errors.Is(b.classify(info.Err), ErrConfiguration) {
			return info.Err
		}
		break
	}
	if denied {
		return misconfigured("access is denied for uploads to bucket %q; allow the credentials to write, and if a policy "+
			"requires encryption or a storage class, set %s, %s or %s in the S3 Secret: %s: %w",
			b.name, keyEncryption, keyKMSKey, keyStorageClass, minio.AccessDenied, err)
	}
	return err
}

// isBroken reports whether the error of a request without a response can be a closed connection.
func isBroken(err error) bool { return err != nil && !isFinal(err) && !errors.Is(err, errStalled) }

func (b *bucket) putMultipart(ctx context.Context, key string, content io.ReaderAt, size int64) error {
	var upload string
	err := b.do(ctx, "start the upload of "+key, func(client *s3Client) (err error) {
		// If this request were canceled, the upload could exist with an ID that is unknown and cannot be aborted.
		upload, err = client.NewMultipartUpload(context.WithoutCancel(ctx), b.name, b.prefix+key, client.create)
		return b.findRejection(ctx, client, key, err)
	})
	if err != nil {
		return err
	}
	parts, err := b.putParts(ctx, key, upload, io.NewSectionReader(content, 0, size))
	if err == nil {
		err = b.do(ctx, "complete the upload of "+key, func(client *s3Client) error {
			_, err := client.CompleteMultipartUpload(ctx, b.name, b.prefix+key, upload, parts, minio.PutObjectOptions{})
			return err
		})
	}
	if err != nil {
		return errors.Join(err, b.abort(ctx, key, upload))
	}
	return nil
}

func (b *bucket) putParts(
	ctx context.Context, key, upload string, content *io.SectionReader,
) ([]minio.CompletePart, error) {
	partSize := max(b.limits.part, (content.Size()+maxParts-1)/maxParts)
	parts := make([]minio.CompletePart, (content.Size()+partSize-1)/partSize)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelParts)
	// A part that the server stores after the abort would keep the upload open, so requests in flight may finish first.
	inFlight, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	context.AfterFunc(ctx, func() { time.AfterFunc(b.limits.drain, cancel) })
	for i := range parts {
		offset := int64(i) * partSize
		size := min(partSize, content.Size()-offset)
		group.Go(func() error {
			return b.do(ctx, fmt.Sprintf("write part %d of %s", i+1, key), func(client *s3Client) error {
				return b.sendChecked(io.NewSectionReader(content, offset, size), func(body io.Reader, checksum string) error {
					options := minio.PutObjectPartOptions{Md5Base64: checksum, DisableContentSha256: true}
					part, err := client.PutObjectPart(inFlight, b.name, b.prefix+key, upload, i+1, body, size, options)
					parts[i] = minio.CompletePart{PartNumber: i + 1, ETag: part.ETag}
					return err
				})
			})
		})
	}
	return parts, group.Wait()
}

// abort frees the parts of a failed upload. It also runs after ctx is canceled.
func (b *bucket) abort(ctx context.Context, key, upload string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), b.limits.abort)
	defer cancel()
	return b.do(ctx, "abort the upload of "+key, func(client *s3Client) error {
		err := client.AbortMultipartUpload(ctx, b.name, b.prefix+key, upload)
		if errorCode(err) == minio.NoSuchUpload {
			return nil
		}
		return err
	})
}

// send runs a request with content as its body. An error from content itself is final.
func send(content *io.SectionReader, request func(body io.Reader) error) error {
	body := &uploadBody{content: content, left: content.Size()}
	err := request(body)
	if readErr := body.detach(); readErr != nil {
		return final(fmt.Errorf("read the content: %w", readErr))
	}
	return err
}

// uploadBody is a request body that can be detached from its content. net/http may read a body after the request has
// failed, when the caller of Put is already reusing its buffer.
type uploadBody struct {
	mu      sync.Mutex
	content io.Reader
	left    int64
	err     error
}

func (u *uploadBody) Read(p []byte) (int, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.content == nil {
		return 0, fs.ErrClosed
	}
	n, err := u.content.Read(p)
	u.left -= int64(n)
	if err != nil && u.left > 0 {
		// After io.EOF, a multipart body would go on to its closing boundary, and the server could store the fragment.
		u.err = shortContent(err)
		return n, u.err
	}
	return n, err
}

// detach ends all reading and returns the error from the content, if there was one.
func (u *uploadBody) detach() error {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.content = nil
	return u.err
}
