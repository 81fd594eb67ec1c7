// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/onsi/gomega"
	"k8s.io/utils/clock"
)

const timeout = time.Minute

// bulkServer is a mock of the _bulk API.
type bulkServer struct {
	t *testing.T
	// whole returns a status and a body that answer the nth request as a whole, or 0.
	whole func(n int, ids []string) (int, string)
	// item returns the status of the nth attempt of a record.
	item func(n int, id string) int

	mu       sync.Mutex
	requests int
	attempts map[string]int
	stored   []string
	auth     string
}

func (s *bulkServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	ids := s.readIDs(r)
	s.requests, s.auth = s.requests+1, r.Header.Get("Authorization")
	if s.whole != nil {
		if status, body := s.whole(s.requests, ids); status != 0 {
			w.Header().Set("Location", "/elsewhere")
			w.WriteHeader(status)
			_, _ = io.WriteString(w, body)
			return
		}
	}
	if s.attempts == nil {
		s.attempts = map[string]int{}
	}
	var items []string
	for _, id := range ids {
		status := http.StatusCreated
		if s.attempts[id]++; s.item != nil {
			status = s.item(s.attempts[id], id)
		}
		if status == http.StatusCreated {
			s.stored = append(s.stored, id)
		}
		items = append(items, fmt.Sprintf(`{"create":{"status":%d}}`, status))
	}
	_, _ = fmt.Fprintf(w, `{"items":[%s]}`, strings.Join(items, ","))
}

func (s *bulkServer) readIDs(r *http.Request) (ids []string) {
	body, _ := io.ReadAll(r.Body)
	lines := strings.Split(string(body), "\n")
	if r.URL.Path != "/keelson-audit/_bulk" || r.Header.Get("Content-Type") != "application/x-ndjson" || lines[len(lines)-1] != "" {
		s.t.Errorf("not a _bulk request: %s %v %q", r.URL, r.Header, body)
	}
	for i := 0; i+1 < len(lines); i += 2 {
		var record Record
		if err := json.Unmarshal([]byte(lines[i+1]), &record); err != nil || lines[i] != `{"create":{"_id":"`+record.ID+`"}}` {
			s.t.Errorf("not a create operation: %q, %v", lines[i:i+2], err)
		}
		ids = append(ids, record.ID)
	}
	return ids
}

type meter struct {
	mu     sync.Mutex
	lost   map[string]int
	length int
}

func (m *meter) RecordLost(reason string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.lost[reason]++
}

func (m *meter) SetQueueLength(length int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.length = length
}

// noDelay makes retries immediate.
type noDelay struct{ clock.RealClock }

func (noDelay) After(time.Duration) <-chan time.Time { return clock.RealClock{}.After(0) }

func newQueue(t *testing.T, mock *bulkServer, ids ...string) (*Queue, *meter) {
	t.Helper()
	mock.t = t
	server := httptest.NewServer(mock)
	t.Cleanup(server.Close)
	sink, err := NewSink(SinkConfig{URL: server.URL, Index: DefaultIndex}, nil)
	if err != nil {
		t.Fatal(err)
	}
	m := &meter{lost: map[string]int{}}
	q := NewQueue(sink, m, noDelay{}, logr.Discard())
	for _, id := range ids {
		q.Add(Record{ID: id, Reason: "two\nlines"})
	}
	return q, m
}

func drain(t *testing.T, q *Queue) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	if q.drain(ctx); ctx.Err() != nil {
		t.Fatal("the queue was not drained")
	}
}

func TestQueueChecksEveryItemUnderStatus200(t *testing.T) {
	g := gomega.NewWithT(t)
	mock := &bulkServer{item: func(n int, id string) int {
		if status, _ := strconv.Atoi(id); n < 3 {
			return status
		}
		return http.StatusCreated
	}}
	q, m := newQueue(t, mock, "201", "429", "409", "400", "503", "403")
	drain(t, q)
	g.Expect(mock.attempts).To(gomega.Equal(map[string]int{"201": 1, "409": 1, "400": 1, "403": 1, "429": 3, "503": 3}))
	g.Expect(mock.stored).To(gomega.Equal([]string{"201", "429", "503"}))
	g.Expect(m.lost).To(gomega.Equal(map[string]int{LostRejected: 2}))
	g.Expect(m.length).To(gomega.BeZero())
}

func TestQueueRetriesFailedRequest(t *testing.T) {
	for _, test := range []struct {
		status int
		body   string
	}{
		{429, ""},
		{503, ""},
		{401, ""},
		{404, ""},
		{307, ""},
		{200, "<html>"},
		{200, `{"items":[{"create":{"status":201}}]}`},
		{200, `{"items":[{},{}]}`},
	} {
		t.Run(fmt.Sprint(test), func(t *testing.T) {
			mock := &bulkServer{whole: func(n int, _ []string) (int, string) {
				if n < 3 {
					return test.status, test.body
				}
				return 0, ""
			}}
			q, m := newQueue(t, mock, "a", "b")
			drain(t, q)
			g := gomega.NewWithT(t)
			g.Expect(mock.stored).To(gomega.Equal([]string{"a", "b"}))
			g.Expect(m.lost).To(gomega.BeEmpty())
		})
	}
}

func TestQueueSplitsRequestThatIsTooLarge(t *testing.T) {
	g := gomega.NewWithT(t)
	mock := &bulkServer{whole: func(_ int, ids []string) (int, string) {
		if len(ids) > 2 || strings.Contains(strings.Join(ids, ""), "huge") {
			return http.StatusRequestEntityTooLarge, ""
		}
		return 0, ""
	}}
	q, m := newQueue(t, mock, "a", "b", "c", "huge", "d")
	drain(t, q)
	g.Expect(mock.stored).To(gomega.Equal([]string{"a", "b", "c", "d"}))
	g.Expect(m.lost).To(gomega.Equal(map[string]int{LostRejected: 1}))
}

func TestFullQueueCountsLostRecordsWhileSinkHangs(t *testing.T) {
	g := gomega.NewWithT(t)
	entered, release := make(chan struct{}), make(chan struct{})
	mock := &bulkServer{whole: func(n int, _ []string) (int, string) {
		if n == 1 {
			close(entered)
			<-release
		}
		return 0, ""
	}}
	q, m := newQueue(t, mock, "first")
	var done sync.WaitGroup
	done.Go(func() { q.drain(t.Context()) })
	<-entered
	for i := range QueueCapacity + 4 {
		q.Add(Record{ID: strconv.Itoa(i)})
	}
	length := m.length
	close(release)
	done.Wait()
	g.Expect(length).To(gomega.Equal(QueueCapacity))
	g.Expect(m.lost).To(gomega.Equal(map[string]int{LostQueueFull: 5}))
	g.Expect(mock.stored).To(gomega.HaveLen(QueueCapacity))
	g.Expect(m.length).To(gomega.BeZero())
}

func TestQueueSendsRecordsAddedWhileRunning(t *testing.T) {
	q, _ := newQueue(t, &bulkServer{})
	ctx, cancel := context.WithCancel(t.Context())
	var done sync.WaitGroup
	defer done.Wait()
	defer cancel()
	done.Go(func() { q.Run(ctx) })
	for _, id := range []string{"a", "b"} {
		q.Add(Record{ID: id})
		gomega.NewWithT(t).Eventually(func() []Record { return q.head(1) }, timeout).Should(gomega.BeEmpty())
	}
}

func TestSinkReloadsCredentialsAndCA(t *testing.T) {
	g := gomega.NewWithT(t)
	mock := &bulkServer{t: t}
	server := httptest.NewTLSServer(mock)
	defer server.Close()
	dir := t.TempDir()
	write := func(name, content string) {
		g.Expect(os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600)).To(gomega.Succeed())
	}
	config := SinkConfig{URL: server.URL + "/", Index: DefaultIndex, CredentialsPath: dir, CAFile: filepath.Join(dir, "ca.crt")}
	sink, err := NewSink(config, nil)
	g.Expect(err).To(gomega.Succeed(), "missing files do not stop the operator")
	send := func() error {
		_, err := sink.create(t.Context(), []Record{{ID: "a"}})
		return err
	}
	g.Expect(send()).To(gomega.MatchError(gomega.ContainSubstring("need the key apiKey, or username and password")))
	write("username", "u")
	write("password", "p\n")
	write("ca.crt", "")
	g.Expect(send()).To(gomega.MatchError(gomega.ContainSubstring("no PEM certificate")))
	write("ca.crt", "\uFEFF"+string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	g.Expect(send()).To(gomega.Succeed())
	g.Expect(mock.auth).To(gomega.Equal("Basic dTpw"))
	write("apiKey", "k")
	g.Expect(send()).To(gomega.Succeed())
	g.Expect(mock.auth).To(gomega.Equal("ApiKey k"))
}

func TestSinkUsesProxy(t *testing.T) {
	g := gomega.NewWithT(t)
	direct, proxied := &bulkServer{t: t}, &bulkServer{t: t}
	server, proxy := httptest.NewServer(direct), httptest.NewServer(proxied)
	defer server.Close()
	defer proxy.Close()
	sink, err := NewSink(SinkConfig{URL: server.URL, Index: DefaultIndex}, func(*http.Request) (*url.URL, error) { return url.Parse(proxy.URL) })
	g.Expect(err).To(gomega.Succeed())
	g.Expect(sink.create(t.Context(), []Record{{ID: "a"}})).To(gomega.HaveLen(1))
	g.Expect([]int{direct.requests, proxied.requests}).To(gomega.Equal([]int{0, 1}))
}

func TestSinkConfigRejectsBadInput(t *testing.T) {
	for want, config := range map[string]SinkConfig{
		"must be a URL":         {URL: "search:9200", Index: "a"},
		"neither credentials":   {URL: "https://u:hunter2@search", Index: "a"},
		"must be an index name": {URL: "https://search", Index: "../A"},
		"needs an https://":     {URL: "http://search", Index: "a", CAFile: "ca"},
		"need --audit-sink-url": {CredentialsPath: "dir"},
	} {
		if err := config.Validate(); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("Validate(%+v) = %v, want %q", config, err, want)
		}
	}
}
