// SPDX-License-Identifier: Apache-2.0

package secrettemplate

import (
	"net/url"
	"strings"
	"testing"
)

func TestEscapedValuesSurviveAURL(t *testing.T) {
	const password = `a b+c@d:e/f?g#h%i&j="ü`
	fields := FieldsOf(map[string][]byte{"password": []byte(password), "host": []byte("rw")}, "ro")
	data, err := Render(map[string]string{
		"URL": `mysql://u:{{ .password | urlescape }}@{{.readHost}}/{{ urlescape .password }}?p={{ .password | urlescape }}`,
		"doc": `{{ "{{" }} {{- .host | base64 | json }}`, "empty": "",
	}, fields)
	if err != nil {
		t.Fatal(err)
	}
	u, err := url.Parse(string(data["URL"]))
	if err != nil {
		t.Fatal(err)
	}
	if got, _ := u.User.Password(); got != password || u.Path != "/"+password || u.Query().Get("p") != password || u.Host != "ro" {
		t.Errorf("%s does not hold the values", u)
	}
	if string(data["doc"]) != `{{"cnc="` || data["empty"] == nil {
		t.Errorf("rendered %q", data)
	}
}

func TestBadTemplatesAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"a\n{{ .host":                           "key K: line 2: unclosed action",
		`{{ .Password }}`:                       "unknown field .Password; use .ca, .database, .host, .password",
		`{{ .password | urlquery }}`:            "use urlescape",
		`{{ printf "%999999999s" .host }}`:      "not supported",
		`{{ range 1000000000 }}x{{ end }}`:      "not supported",
		`{{ define "a" }}x{{ end }}`:            "not supported",
		`{{ $a := .host }}`:                     "not supported",
		`{{ . }}`:                               "not supported",
		`{{ .ca | json | json | json | json }}`: "not supported",
		strings.Repeat("{{.ca}}", 1000):         "exceed 256 KiB",
		strings.Repeat("x", maxTemplate+1):      "at most 8 KiB",
	} {
		if err := Check(map[string]string{"K": text}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40s: got %v, want %q", text, err, want)
		}
	}
}
