// SPDX-License-Identifier: Apache-2.0

package taskpod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	fetchTimeout = 2 * time.Second
	maxResponse  = 1 << 20
	// maxStage is the limit of the API field.
	maxStage = 32
)

// Fetcher reads the status of a running pod.
type Fetcher interface {
	Fetch(ctx context.Context, podIP string) (task.Status, error)
}

// HTTPFetcher reads the status from the pod's status port. Its zero value is ready to use.
type HTTPFetcher struct {
	// Port replaces task.StatusPort unless it is zero.
	Port int
}

// Fetch implements Fetcher. It uses no proxy and follows no redirect.
func (f HTTPFetcher) Fetch(ctx context.Context, podIP string) (task.Status, error) {
	if net.ParseIP(podIP) == nil {
		return task.Status{}, errors.New("the pod has no IP address")
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	address := net.JoinHostPort(podIP, strconv.Itoa(cmp.Or(f.Port, task.StatusPort)))
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+task.StatusPath, nil)
	if err != nil {
		return task.Status{}, fmt.Errorf("read status from %s: %w", address, err)
	}
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return task.Status{}, fmt.Errorf("read status from %s: %w", address, err)
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	if err != nil {
		return task.Status{}, fmt.Errorf("read status from %s: %w", address, err)
	}
	status, ok := task.ParseStatus(body)
	if !ok || response.StatusCode != http.StatusOK {
		return task.Status{}, fmt.Errorf("read status from %s: unexpected response (%s)", address, response.Status)
	}
	return status, nil
}

// Progress converts the progress of a task for the API. It returns nil if no stage has begun.
func Progress(p task.Progress) *mysqlv1.Progress {
	const all = 100
	if p.Stage == "" {
		return nil
	}
	progress := &mysqlv1.Progress{
		Stage: kube.Truncate(p.Stage, maxStage), Bytes: p.Bytes, TotalBytes: p.Total, SecondsLeft: p.SecondsLeft,
	}
	if p.Total > 0 {
		progress.Percent = int32(min(all*float64(p.Bytes)/float64(p.Total), all))
	}
	return progress
}
