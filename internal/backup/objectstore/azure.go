// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
)

const (
	// azureVersion is the first version of the API that has the Cold tier.
	azureVersion  = "2021-12-02"
	azurePageSize = 5000
)

// azure is the Blob service API of one container.
type azure struct {
	container string
	// base is the URL of the container.
	base        string
	tier, scope string
	transport   http.RoundTripper
	authorize   func(*http.Request) error
	// identity is nil unless workload identity is used.
	identity *bearer
	// bookmarks holds a bookmark for the prefix of each listing that had several pages.
	bookmarks sync.Map
}

// bookmark is the last page that was read of a listing.
type bookmark struct{ marker, firstName string }

func newAzure(c Config, container, prefix string) Store {
	return &remote[*azure]{
		prefix: asPrefix(prefix), limits: defaultLimits(), putParts: putBlocks,
		connector: connector[*azure]{config: c, provider: azureProvider(container)},
	}
}

// request returns a request for a blob, or for the container if name is empty.
func (a *azure) request(method, name string, parameters url.Values) request {
	address := a.base
	if name != "" {
		address += "/" + strings.ReplaceAll(escape(name), "%2F", "/")
	}
	if len(parameters) > 0 {
		address += "?" + strings.ReplaceAll(parameters.Encode(), "+", "%20")
	}
	return request{method: method, url: address, authorize: a.authorize, header: http.Header{
		"X-Ms-Version": {azureVersion}, "X-Ms-Date": {now().UTC().Format(http.TimeFormat)},
	}}
}

// escape encodes all characters that have a meaning anywhere in a URL.
func escape(name string) string { return strings.ReplaceAll(url.QueryEscape(name), "+", "%20") }

func (a *azure) send(ctx context.Context, r request) (*http.Response, error) {
	response, err := r.send(ctx, a.transport)
	if e, ok := errors.AsType[statusError](err); ok {
		a.identity.dropIfRefused(e)
		return nil, a.classify(e)
	}
	return response, classifyTLS(err, azureSecret, keyAzureEndpoint)
}

func (a *azure) exec(ctx context.Context, r request) error {
	response, err := a.send(ctx, r)
	if err == nil {
		discard(response)
	}
	return err
}

func (a *azure) classify(e statusError) error {
	switch e.code {
	case "BlobNotFound":
		return ErrNotFound
	case "ContainerNotFound":
		return misconfigured("container %q does not exist; create it or correct the storage path: %w", a.container, e)
	case "BlobImmutableDueToPolicy", "BlobImmutableDueToLegalHold":
		return misconfigured("container %q forbids replacing and deleting blobs; protect backups with versioning or "+
			"soft delete instead: %w", a.container, e)
	case "BlobArchived":
		return final(fmt.Errorf("the blob is in the Archive tier; rehydrate it: %w", e))
	}
	switch {
	case e.status == http.StatusUnauthorized, e.status == http.StatusForbidden, e.code == "InvalidAuthenticationInfo":
		return misconfigured("access is denied; check the account and the credentials in the Azure Secret and the "+
			"account's network rules, and allow listing, reading, writing and deleting in container %q: %w", a.container, e)
	case e.status == http.StatusBadRequest, e.status == http.StatusNotFound:
		return misconfigured("the server refuses the request; check the storage path, and %s, %s, %s and %s in the "+
			"Azure Secret: %w", keyAzureAccount, keyAzureEndpoint, keyAzureTier, keyAzureScope, e)
	}
	return e.classify()
}

func (a *azure) get(ctx context.Context, name string, offset int64) (excerpt, error) {
	r := a.request(http.MethodGet, name, nil)
	if offset > 0 {
		r.header.Set("X-Ms-Range", rangeFrom(offset))
	}
	response, err := a.send(ctx, r) //nolint:bodyclose // the caller closes it
	if err != nil {
		return excerpt{}, err
	}
	return excerptOf(response, "ETag"), nil
}

// write returns a request that sends data to a blob.
func (a *azure) write(name string, parameters url.Values, body io.Reader, size int64) request {
	r := a.request(http.MethodPut, name, parameters)
	r.body, r.size = body, size
	r.header.Set("X-Ms-Encryption-Scope", a.scope)
	return r
}

func (a *azure) put(ctx context.Context, name string, body io.Reader, size int64) error {
	r := a.write(name, nil, body, size)
	r.header.Set("X-Ms-Blob-Type", "BlockBlob")
	r.header.Set("X-Ms-Access-Tier", a.tier)
	return a.exec(ctx, r)
}

// putBlocks needs no cleanup: blocks that were not committed are invisible, and Azure deletes them after a week.
func putBlocks(ctx context.Context, r *remote[*azure], key string, content *io.SectionReader) error {
	blockSize := max(r.limits.part, (content.Size()+maxParts-1)/maxParts)
	// The IDs of one blob must have the same length. The random part keeps two writers from mixing their blocks.
	upload, list := rand.Text(), xml.Header+"<BlockList>"
	group, sending := errgroup.WithContext(ctx)
	group.SetLimit(parallelParts)
	for i := int64(0); i*blockSize < content.Size(); i++ {
		id := base64.StdEncoding.EncodeToString(fmt.Appendf(nil, "%.24s%06d", upload, i))
		// Latest also matches a committed block, so the commit can be repeated if its response is lost.
		list += "<Latest>" + id + "</Latest>"
		block := io.NewSectionReader(content, i*blockSize, min(blockSize, content.Size()-i*blockSize))
		group.Go(func() error {
			return r.upload(sending, fmt.Sprintf("write part %d of %s", i+1, key), block, func(a *azure, body io.Reader) error {
				return a.exec(sending, a.write(r.prefix+key, url.Values{"comp": {"block"}, "blockid": {id}}, body, block.Size()))
			})
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	list += "</BlockList>"
	return r.do(ctx, "complete the upload of "+key, func(a *azure) error {
		commit := a.write(r.prefix+key, url.Values{"comp": {"blocklist"}}, strings.NewReader(list), int64(len(list)))
		commit.header.Set("X-Ms-Access-Tier", a.tier)
		return a.exec(ctx, commit)
	})
}

// list cannot start after a name in this version of the API. It continues at a page that it has seen if that begins
// early enough. Otherwise a caller that reads a large directory in steps would cause a quadratic number of requests.
func (a *azure) list(ctx context.Context, q query) (page, error) {
	stored, _ := a.bookmarks.Load(q.prefix)
	if b, ok := stored.(bookmark); ok && q.marker == "" && b.firstName <= q.after {
		q.marker = b.marker
	}
	p, err := a.listPage(ctx, q)
	switch {
	case err != nil:
		a.bookmarks.Delete(q.prefix)
	case q.marker != "" && q.delimiter == "" && len(p.objects) > 0:
		a.bookmarks.Store(q.prefix, bookmark{marker: q.marker, firstName: p.objects[0].Key})
	}
	return p, err
}

func (a *azure) listPage(ctx context.Context, q query) (page, error) {
	parameters := nonEmpty(map[string]string{
		"restype": "container", "comp": "list", "prefix": q.prefix, "delimiter": q.delimiter, "marker": q.marker,
	})
	if q.limit > 0 && q.after == "" {
		parameters.Set("maxresults", strconv.Itoa(min(q.limit, azurePageSize)))
	}
	response, err := a.send(ctx, a.request(http.MethodGet, "", parameters)) //nolint:bodyclose // readAnswer closes it
	if err != nil {
		return page{}, err
	}
	var answer struct {
		// The name keeps another document from counting as an empty listing.
		XMLName xml.Name `xml:"EnumerationResults"`
		Blobs   []struct {
			Name string
			Size int64  `xml:"Properties>Content-Length"`
			Type string `xml:"Properties>ResourceType"`
		} `xml:"Blobs>Blob"`
		Prefixes   []string `xml:"Blobs>BlobPrefix>Name"`
		NextMarker string
	}
	if err := readAnswer(response, xml.Unmarshal, &answer); err != nil {
		return page{}, err
	}
	p := page{prefixes: answer.Prefixes, next: answer.NextMarker}
	for _, blob := range answer.Blobs {
		if blob.Type != "directory" {
			p.objects = append(p.objects, Object{Key: blob.Name, Size: blob.Size})
		}
	}
	return p, nil
}

func (a *azure) remove(ctx context.Context, name string) error {
	r := a.request(http.MethodDelete, name, nil)
	// Without this, a blob of which a snapshot was taken could not be deleted.
	r.header.Set("X-Ms-Delete-Snapshots", "include")
	return a.exec(ctx, r)
}
