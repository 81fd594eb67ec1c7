// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/support/textfile"
)

// DefaultIndex is the index or data stream that records are written to by default.
const DefaultIndex = "keelson-audit"

// The files of SinkConfig.CredentialsPath.
const (
	fileAPIKey   = "apiKey"
	fileUsername = "username"
	filePassword = "password"
)

const idleTimeout = time.Minute

var indexName = regexp.MustCompile(`^[a-z0-9][a-z0-9._-]{0,254}$`)

// SinkConfig describes an Elasticsearch-compatible server.
type SinkConfig struct {
	// URL is the server's base URL. It is empty if there is no sink.
	URL   string
	Index string
	// CredentialsPath is a directory with the file apiKey, or with username and password. It may be empty.
	CredentialsPath string
	// CAFile replaces the system's CAs unless it is empty.
	CAFile string
}

// Validate checks the settings but not their files: a missing Secret must not keep the operator from starting. Its
// errors do not quote the URL, which may contain a password.
func (c SinkConfig) Validate() error {
	if c.URL == "" {
		if c.CredentialsPath != "" || c.CAFile != "" {
			return errors.New("--audit-sink-credentials-path and --audit-sink-ca-file need --audit-sink-url")
		}
		return nil
	}
	if !indexName.MatchString(c.Index) {
		return fmt.Errorf("--audit-sink-index must be an index name such as %s, not %q", DefaultIndex, c.Index)
	}
	return c.validateURL()
}

func (c SinkConfig) validateURL() error {
	parsed, err := url.Parse(c.URL)
	switch {
	case err != nil || parsed.Hostname() == "" || parsed.Scheme != "http" && parsed.Scheme != "https":
		return errors.New("--audit-sink-url must be a URL such as https://search.example.com:9200")
	case parsed.User != nil || parsed.RawQuery != "":
		return errors.New("--audit-sink-url must have neither credentials nor a query; use --audit-sink-credentials-path")
	case parsed.Scheme == "http" && c.CAFile != "":
		return errors.New("--audit-sink-ca-file needs an https:// URL in --audit-sink-url")
	}
	return nil
}

// Sink is a client of the _bulk API. It reads its files for each request, so that a rotated Secret needs no restart.
// It is not safe for concurrent use.
type Sink struct {
	config   SinkConfig
	endpoint string
	proxy    func(*http.Request) (*url.URL, error)
	client   *http.Client
	// ca is the content of CAFile that client trusts.
	ca []byte
}

// NewSink returns a client for a valid configuration. proxy is as in http.Transport.
func NewSink(config SinkConfig, proxy func(*http.Request) (*url.URL, error)) (*Sink, error) {
	if err := config.Validate(); err != nil {
		return nil, err
	}
	endpoint, err := url.JoinPath(config.URL, config.Index, "_bulk") //nolint:gosec // Validate accepts only an index name
	if err != nil {
		return nil, fmt.Errorf("build the sink's URL: %w", err)
	}
	s := &Sink{config: config, endpoint: endpoint, proxy: proxy}
	s.trust(nil)
	return s, nil
}

// trust replaces the client. Redirects are not followed: they would send the records to another address.
func (s *Sink) trust(roots *x509.CertPool) {
	s.client = &http.Client{
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{
			Proxy: s.proxy, IdleConnTimeout: idleTimeout,
			TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12},
		},
	}
}

func (s *Sink) reloadCA() error {
	if s.config.CAFile == "" {
		return nil
	}
	ca, err := os.ReadFile(s.config.CAFile)
	if err != nil {
		return fmt.Errorf("read the sink's CA: %w", err)
	}
	if s.ca != nil && bytes.Equal(ca, s.ca) {
		return nil
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(textfile.Decode(ca)) {
		return fmt.Errorf("%s contains no PEM certificate", s.config.CAFile)
	}
	s.client.CloseIdleConnections()
	s.ca = ca
	s.trust(roots)
	return nil
}

func (s *Sink) authorize(request *http.Request) error {
	if s.config.CredentialsPath == "" {
		return nil
	}
	key, err := s.credential(fileAPIKey)
	if !errors.Is(err, fs.ErrNotExist) {
		request.Header.Set("Authorization", "ApiKey "+key)
		return err
	}
	username, noUsername := s.credential(fileUsername)
	password, noPassword := s.credential(filePassword)
	if err := errors.Join(noUsername, noPassword); err != nil {
		return fmt.Errorf("the sink's credentials need the key %s, or %s and %s: %w", fileAPIKey, fileUsername, filePassword, err)
	}
	request.SetBasicAuth(username, password)
	return nil
}

func (s *Sink) credential(name string) (string, error) {
	content, err := os.ReadFile(filepath.Join(s.config.CredentialsPath, name)) //nolint:gosec // a mounted Secret
	if err != nil {
		return "", fmt.Errorf("read credential: %w", err)
	}
	return strings.TrimRight(string(textfile.Decode(content)), "\r\n"), nil
}
