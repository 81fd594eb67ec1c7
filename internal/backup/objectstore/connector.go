// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"errors"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/support/textfile"
)

// Keys that the Secret of every object store may have.
const (
	keyCA    = "ca.crt"
	keyProxy = "PROXY_URL"
)

// secret is the content of a mounted Secret. A missing key is empty.
type secret map[string]string

// provider describes the Secret of one kind of object store, and how to build a client from it.
type provider[C any] struct {
	// name is how messages refer to the Secret.
	name    string
	keys    []string
	connect func(c Config, s secret, n network) (C, error)
}

// read reads until two results agree. The kubelet can replace the Secret between two files, and an old access key with
// a new secret key would be reported as wrong credentials.
func (p provider[C]) read(dir string) (secret, error) {
	var previous secret
	for dir != "" {
		current := secret{}
		for _, key := range append([]string{keyCA, keyProxy}, p.keys...) {
			text, err := os.ReadFile(filepath.Join(dir, key)) //nolint:gosec // the mounted Secret
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return nil, misconfigured("cannot read the %s: %w", p.name, err)
			}
			current[key] = strings.TrimSpace(string(textfile.Decode(text)))
		}
		if maps.Equal(current, previous) {
			break
		}
		previous = current
	}
	return previous, nil
}

// connector provides a client for the current content of a Secret.
type connector[C any] struct {
	config   Config
	provider provider[C]

	mu        sync.Mutex
	secret    secret
	current   C
	transport *http.Transport
}

func (c *connector[C]) client(stall time.Duration) (client C, _ error) {
	s, err := c.provider.read(c.config.CredentialsDir)
	if err != nil {
		return client, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.transport != nil && maps.Equal(s, c.secret) {
		return c.current, nil
	}
	transport, err := newTransport(c.config, s, c.provider.name)
	if err != nil {
		return client, err
	}
	client, err = c.provider.connect(c.config, s, network{
		remote: stallGuard{next: transport, timeout: stall},
		node:   stallGuard{next: &http.Transport{DisableKeepAlives: true}, timeout: stall},
	})
	if err != nil {
		return client, err
	}
	if c.transport != nil {
		c.transport.CloseIdleConnections()
	}
	c.secret, c.current, c.transport = s, client, transport
	return client, nil
}

func environment(name string) string {
	return os.Getenv(name) //nolint:forbidigo // set by the platform, not by the operator
}

// readToken returns the ServiceAccount token in the file that a variable names. The kubelet replaces it regularly.
func readToken(variable string) (string, error) {
	token, err := os.ReadFile(environment(variable))
	if err != nil {
		return "", misconfigured("cannot read the web identity token; check %s: %w", variable, err)
	}
	return strings.TrimSpace(string(token)), nil
}

func now() time.Time {
	return time.Now() // servers compare signatures and tokens with real time
}
