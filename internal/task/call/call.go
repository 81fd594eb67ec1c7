// SPDX-License-Identifier: Apache-2.0

package call

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"time"
)

const (
	// WorkTimeout is how long an agent works on a request.
	WorkTimeout = 8 * time.Second

	path       = "/sync"
	maxMessage = 1 << 20
)

// Send sends a request to HOST:PORT. It uses no proxy.
func Send[Report any](ctx context.Context, address string, config *tls.Config, r any) (report Report, _ error) {
	const connectTimeout = 2 * time.Second
	ctx, cancel := context.WithTimeout(ctx, WorkTimeout+connectTimeout)
	defer cancel()
	body, err := json.Marshal(r)
	if err != nil {
		return report, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+address+path, bytes.NewReader(body))
	if err != nil {
		return report, err
	}
	config = config.Clone()
	config.NextProtos = []string{"http/1.1"}
	transport := http.Transport{TLSClientConfig: config, DisableKeepAlives: true, DialContext: (&net.Dialer{Timeout: connectTimeout}).DialContext}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return report, err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return report, fmt.Errorf("unexpected response (%s)", response.Status)
	}
	err = json.NewDecoder(io.LimitReader(response.Body, maxMessage)).Decode(&report)
	return report, err
}

// NewServer returns a server that answers Send. The work outlasts a caller that leaves.
func NewServer[Request, Report any](handle func(Request) Report) *http.Server {
	mux := http.NewServeMux()
	mux.HandleFunc("POST "+path, func(w http.ResponseWriter, r *http.Request) {
		var request Request
		if err := json.NewDecoder(io.LimitReader(r.Body, maxMessage)).Decode(&request); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if err := json.NewEncoder(w).Encode(handle(request)); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError) // the operator asks again
		}
	})
	return &http.Server{Handler: mux, ReadHeaderTimeout: WorkTimeout, ErrorLog: log.New(io.Discard, "", 0)}
}
