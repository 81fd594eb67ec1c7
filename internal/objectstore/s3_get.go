// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"github.com/minio/minio-go/v7"
)

var errReplaced = errors.New("the object was replaced while it was being read")

func (b *bucket) Get(ctx context.Context, key string) (io.ReadCloser, error) {
	if err := checkKey(key); err != nil {
		return nil, err
	}
	d := &download{ctx: ctx, bucket: b, key: key}
	if err := b.do(ctx, "read "+key, d.open); err != nil {
		return nil, err
	}
	return d, nil
}

// download reads an object, and continues with a range request if the connection breaks.
type download struct {
	ctx    context.Context //nolint:containedctx // Read has no context parameter
	bucket *bucket
	key    string

	body         io.ReadCloser
	etag         string
	offset, size int64
	err          error
}

// open requests the object from the current offset.
func (d *download) open(client *minio.Core) error {
	var options minio.GetObjectOptions
	if d.offset > 0 {
		options.Set("Range", fmt.Sprintf("bytes=%d-", d.offset))
	}
	body, info, header, err := client.GetObject(d.ctx, d.bucket.name, d.bucket.prefix+d.key, options)
	switch {
	case err != nil:
		return err
	case d.offset == 0:
		d.etag, d.size = info.ETag, info.Size
	case info.ETag != d.etag:
		return final(errors.Join(errReplaced, body.Close()))
	case !strings.HasPrefix(header.Get("Content-Range"), fmt.Sprintf("bytes %d-", d.offset)):
		return final(errors.Join(errors.New("the download broke, and the server ignores range requests"), body.Close()))
	}
	d.body = body
	return nil
}

func (d *download) Read(p []byte) (int, error) {
	if d.err != nil || len(p) == 0 {
		return 0, d.err
	}
	n, err := d.readBody(p)
	if err != nil {
		// An attempt succeeds only if it delivers data, so a server that always breaks off exhausts the retries.
		err = d.bucket.do(d.ctx, "read "+d.key, func(client *minio.Core) (err error) {
			if err = d.open(client); err == nil {
				n, err = d.readBody(p)
			}
			return err
		})
	}
	if err != nil {
		d.err = err
	}
	if n > 0 {
		return n, nil
	}
	return 0, d.err
}

// readBody reads from the current response. It returns an error only if it read nothing and the object has more data.
func (d *download) readBody(p []byte) (int, error) {
	if d.body == nil {
		return 0, io.ErrUnexpectedEOF
	}
	n, err := d.body.Read(p)
	d.offset += int64(n)
	if err == nil {
		return n, nil
	}
	_ = d.body.Close()
	d.body = nil
	if d.offset == d.size || d.size < 0 && errors.Is(err, io.EOF) {
		d.err = io.EOF
		return n, nil
	}
	if n > 0 {
		return n, nil
	}
	return 0, err
}

func (d *download) Close() error {
	body := d.body
	d.body, d.err = nil, fs.ErrClosed
	if body == nil {
		return nil
	}
	return body.Close()
}
