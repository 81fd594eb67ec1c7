// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"
)

const (
	requestTimeout = 15 * time.Second
	maxReply       = 8 << 20
	// maxDetail limits how much of a reply is logged.
	maxDetail = 300
)

// errTooLarge means that the records must be sent in smaller requests.
var errTooLarge = errors.New("the request is too large for the sink")

// result is the sink's answer for one record.
type result struct {
	Status int             `json:"status"`
	Error  json.RawMessage `json:"error"`
}

// isStored is also true for a conflict: the ID exists, so an earlier attempt or another replica has stored the record.
func (r result) isStored() bool {
	return r.Status == http.StatusCreated || r.Status == http.StatusOK || r.Status == http.StatusConflict
}

func (r result) isTransient() bool {
	return r.Status == http.StatusTooManyRequests || r.Status >= http.StatusInternalServerError
}

func (r result) err() error {
	return fmt.Errorf("status %d: %s", r.Status, r.Error[:min(len(r.Error), maxDetail)])
}

// create sends one _bulk request and returns a result for each record. After an error, all records may be sent again.
// That includes a refusal of the whole request, such as for an expired password, which the administrator can fix.
func (s *Sink) create(ctx context.Context, records []Record) ([]result, error) {
	body, err := encodeBulk(records)
	if err != nil {
		return nil, err
	}
	status, reply, err := s.post(ctx, body)
	whole := result{Status: status, Error: reply}
	switch {
	case err != nil:
		return nil, err
	case status == http.StatusRequestEntityTooLarge && len(records) == 1:
		return []result{whole}, nil
	case status == http.StatusRequestEntityTooLarge:
		return nil, errTooLarge
	case status != http.StatusOK:
		return nil, whole.err()
	}
	return decodeBulk(reply, len(records))
}

func (s *Sink) post(ctx context.Context, body []byte) (status int, reply []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.endpoint, bytes.NewReader(body))
	if err != nil {
		return 0, nil, fmt.Errorf("build request: %w", err)
	}
	request.Header.Set("Content-Type", "application/x-ndjson")
	if err := errors.Join(s.authorize(request), s.reloadCA()); err != nil {
		return 0, nil, err
	}
	response, err := s.client.Do(request)
	if err != nil {
		return 0, nil, fmt.Errorf("send request: %w", err)
	}
	defer func() { _ = response.Body.Close() }() // it was only read
	if reply, err = io.ReadAll(io.LimitReader(response.Body, maxReply)); err != nil {
		return 0, nil, fmt.Errorf("read reply: %w", err)
	}
	return response.StatusCode, reply, nil
}

// encodeBulk uses the operation create, which data streams require and which never overwrites a record.
func encodeBulk(records []Record) ([]byte, error) {
	var body bytes.Buffer
	lines := json.NewEncoder(&body)
	for _, record := range records {
		action := map[string]map[string]string{"create": {"_id": record.ID}}
		if err := errors.Join(lines.Encode(action), lines.Encode(record)); err != nil {
			return nil, fmt.Errorf("encode record %s: %w", record.ID, err)
		}
	}
	return body.Bytes(), nil
}

// decodeBulk reads every item, because the sink answers with status 200 even if it has stored none.
func decodeBulk(reply []byte, records int) ([]result, error) {
	var parsed struct {
		Items []struct {
			Create result `json:"create"`
		} `json:"items"`
	}
	if err := json.Unmarshal(reply, &parsed); err != nil {
		return nil, fmt.Errorf("the reply is not that of a _bulk API; check the sink's URL: %w", err)
	}
	results := make([]result, 0, records)
	for _, item := range parsed.Items {
		results = append(results, item.Create)
	}
	if len(results) != records || slices.ContainsFunc(results, func(r result) bool { return r.Status == 0 }) {
		return nil, fmt.Errorf("the reply does not have a status for each of the %d records; check the sink's URL", records)
	}
	return results, nil
}
