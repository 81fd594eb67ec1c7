// SPDX-License-Identifier: Apache-2.0

package legacy

import (
	"bytes"
	"io"
	"net"
	"net/http"
	"net/http/cgi" //nolint:gosec // the finding applies to Go before 1.6.3
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

const (
	siteURL      = "http://localhost"
	siteAdmin    = "editor"
	sitePassword = "Blog-1-Editor" //nolint:gosec // of a test's own site

	siteConfig = `<?php
define('DB_NAME', 'wordpress');
define('DB_USER', 'wordpress');
define('DB_PASSWORD', 'Blog-1-Database');
define('DB_CHARSET', 'utf8mb4');
define('DB_HOST', getenv('DB_HOST'));
define('MYSQL_CLIENT_FLAGS', getenv('DB_TLS') === 'true' ? MYSQLI_CLIENT_SSL : 0);
define('WP_HOME', '` + siteURL + `');
define('WP_SITEURL', WP_HOME);
define('WP_CONTENT_DIR', __DIR__ . '/content');
define('WP_HTTP_BLOCK_EXTERNAL', true);
define('DISABLE_WP_CRON', true);
define('AUTOMATIC_UPDATER_DISABLED', true);
// WP_HTTP_BLOCK_EXTERNAL still allows requests to localhost.
$wp_filter['pre_http_request'][10][] = ['accepted_args' => 0, 'function' => fn() => new WP_Error('blocked')];
function wp_mail() { return true; }
$table_prefix = 'wp_';
require_once ABSPATH . 'wp-settings.php';
`
	phpConfig = `
extension=mysqlnd
extension=mysqli
extension=ctype
cgi.force_redirect=0
max_execution_time=0
display_errors=0
log_errors=1
error_reporting=E_ERROR|E_PARSE
allow_url_fopen=0
disable_functions=mail,fsockopen,stream_socket_client
`
)

// WordPress is a site and a browser. Each request runs php-cgi, so nothing listens. The site connects only to MySQL.
type WordPress struct {
	// Database is the HOST:PORT of the site's MySQL server, and TLS is whether the site encrypts that connection.
	Database string
	TLS      bool

	debian   Debian
	php, dir string
	cookies  http.CookieJar
}

// InstallWordPress creates a database and an account on a server, and runs WordPress's installer.
func (d Debian) InstallWordPress(t *testing.T, s *Server) *WordPress {
	t.Helper()
	s.Exec(t, "CREATE DATABASE wordpress; CREATE USER wordpress IDENTIFIED BY 'Blog-1-Database'; GRANT ALL ON wordpress.* TO wordpress")
	w := &WordPress{
		Database: net.JoinHostPort(s.Host, strconv.Itoa(s.Port)), debian: d, php: d.find(t, "usr/bin/php-cgi[0-9]*"), dir: t.TempDir(),
	}
	must(t, os.CopyFS(w.dir, os.DirFS(d.find(t, "usr/share/wordpress"))))
	must(t, os.Rename(w.dir+"/wp-content", w.dir+"/content"))
	must(t, os.RemoveAll(w.dir+"/wp-config.php"))
	must(t, os.WriteFile(w.dir+"/wp-config.php", []byte(siteConfig), 0o600))
	extensions := filepath.Dir(d.find(t, "usr/lib/php/*/mysqli.so"))
	must(t, os.WriteFile(w.dir+"/php.ini", []byte("extension_dir="+strconv.Quote(extensions)+phpConfig), 0o600))
	w.request(t, "/wp-admin/install.php?step=2", url.Values{
		"weblog_title": {"Legacy"}, "user_name": {siteAdmin}, "admin_password": {sitePassword}, "admin_password2": {sitePassword},
		"admin_email": {"editor@example.invalid"}, "blog_public": {"0"},
	}, "Success!")
	return w
}

// LogIn begins a new session with the login form, and opens the list of posts.
func (w *WordPress) LogIn(t *testing.T) {
	t.Helper()
	var err error
	w.cookies, err = cookiejar.New(nil)
	must(t, err)
	w.request(t, "/wp-login.php", url.Values{
		"log": {siteAdmin}, "pwd": {sitePassword}, "redirect_to": {siteURL + "/wp-admin/edit.php"},
	}, "Howdy")
}

// Publish creates a post in the session of LogIn.
func (w *WordPress) Publish(t *testing.T, title string) {
	t.Helper()
	nonce := w.request(t, "/wp-admin/admin-ajax.php?action=rest-nonce", nil, "")
	w.request(t, "/?rest_route=/wp/v2/posts", url.Values{
		"_wpnonce": {nonce}, "title": {title}, "content": {title}, "status": {"publish"},
	}, `"status":"publish"`)
}

// Shows fails the test unless the front page has a text.
func (w *WordPress) Shows(t *testing.T, text string) {
	t.Helper()
	w.request(t, "/", nil, text)
}

// Visit gets pages.
func (w *WordPress) Visit(t *testing.T, paths ...string) {
	t.Helper()
	for _, path := range paths {
		w.request(t, path, nil, "")
	}
}

// request gets a page, or posts a form to it. The answer must contain want.
func (w *WordPress) request(t *testing.T, path string, form url.Values, want string) string {
	t.Helper()
	method := http.MethodGet
	if form != nil {
		method = http.MethodPost
	}
	request, err := http.NewRequestWithContext(t.Context(), method, siteURL+path, strings.NewReader(form.Encode()))
	must(t, err)
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := (&http.Client{Transport: w, Jar: w.cookies}).Do(request)
	must(t, err)
	defer func() { _ = response.Body.Close() }() // it is in memory
	body, err := io.ReadAll(response.Body)
	must(t, err)
	if response.StatusCode >= http.StatusBadRequest || !bytes.Contains(body, []byte(want)) {
		t.Fatalf("WordPress answered %s with %s, want %q:\n%s", path, response.Status, want, body[max(0, len(body)-3000):])
	}
	return string(body)
}

// RoundTrip runs the script that a request names.
func (w *WordPress) RoundTrip(request *http.Request) (*http.Response, error) {
	script := request.URL.Path
	if strings.HasSuffix(script, "/") {
		script += "index.php"
	}
	handler := cgi.Handler{Path: w.php, Dir: w.dir, Env: append(w.debian.environment(),
		"PHPRC="+w.dir, "PHP_INI_SCAN_DIR=", "SCRIPT_FILENAME="+w.dir+script, "SCRIPT_NAME="+script, "PATH_INFO=",
		"HTTP_HOST="+request.URL.Host, "DB_HOST="+w.Database, "DB_TLS="+strconv.FormatBool(w.TLS))}
	recorder := httptest.NewRecorder()
	handler.ServeHTTP(recorder, request)
	return recorder.Result(), nil
}
