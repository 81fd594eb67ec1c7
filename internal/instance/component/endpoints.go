// SPDX-License-Identifier: Apache-2.0

package component

import "net/http"

// WithEndpoints returns a handler that serves the endpoints of all components, and passes other requests to probes.
func (s Set) WithEndpoints(probes http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", probes)
	for _, r := range s {
		for path, handler := range r.Endpoints {
			mux.Handle("GET "+path, handler)
		}
	}
	return mux
}
