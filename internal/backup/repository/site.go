// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"bytes"
	"context"
)

// siteFile is in the directory of a cluster that is a site.
const siteFile = "site.json"

// PutSite replaces the state that a site publishes.
func (r *Repository) PutSite(ctx context.Context, state any) error {
	return r.write(ctx, r.key(siteFile), state)
}

// Site reads what PutSite has stored.
func (r *Repository) Site(ctx context.Context) ([]byte, error) {
	var text bytes.Buffer
	err := r.get(ctx, r.key(siteFile), &text)
	return text.Bytes(), err
}
