// SPDX-License-Identifier: Apache-2.0

package spec

import (
	"regexp"
	"strings"
)

var urlWithPassword = regexp.MustCompile(`://[^/]*:[^/]*@`)

// HoldsCredential reports whether the value of an environment variable is a URL with a password. A proxy needs no
// scheme, and can have a token as its user.
func HoldsCredential(name, value string) bool {
	isProxy := strings.HasSuffix(strings.ToUpper(name), "_PROXY")
	return isProxy && strings.Contains(value, "@") || urlWithPassword.MatchString(value)
}
