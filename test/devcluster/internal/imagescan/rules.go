// SPDX-License-Identifier: Apache-2.0

package imagescan

import (
	"archive/tar"
	"bytes"
	"fmt"
	"io/fs"
	"regexp"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// checkConfig returns the problems of an image's configuration.
func checkConfig(config v1.Config) []string {
	var problems []string
	// The kubelet can verify runAsNonRoot only for a numeric user.
	if !regexp.MustCompile(`^[1-9]\d*:[1-9]\d*$`).MatchString(config.User) {
		problems = append(problems, fmt.Sprintf("the user is %q; use a numeric user and group other than root", config.User))
	}
	credential := regexp.MustCompile(`(?i)passw|secret|token|key`)
	for _, variable := range config.Env {
		if name, _, _ := strings.Cut(variable, "="); credential.MatchString(name) {
			problems = append(problems, "the environment variable "+name+" appears to be a credential")
		}
	}
	return problems
}

// checkMode returns the problems of a file's type, owner and mode.
func checkMode(h *tar.Header) []string {
	const (
		writableByOthers = 0o022
		readableByOthers = 0o004
	)
	mode := h.FileInfo().Mode()
	var problems []string
	if h.Typeflag != tar.TypeReg && h.Typeflag != tar.TypeDir {
		return []string{"is neither a regular file nor a directory"}
	}
	if mode&(fs.ModeSetuid|fs.ModeSetgid) != 0 {
		problems = append(problems, "is setuid or setgid")
	}
	if sticky := mode.IsDir() && mode&fs.ModeSticky != 0; !sticky && mode&writableByOthers != 0 {
		problems = append(problems, "is writable by its group or by others")
	}
	if mode&readableByOthers == 0 {
		problems = append(problems, "is not readable by an arbitrary user, which OpenShift assigns")
	}
	if h.Uid != 0 {
		problems = append(problems, "is not owned by root")
	}
	return problems
}

// isExecutable reports whether a file is a program, even if its mode does not say so.
func isExecutable(h *tar.Header, content []byte) bool {
	const executable = 0o111
	return h.Typeflag == tar.TypeReg && (h.Mode&executable != 0 || bytes.HasPrefix(content, []byte("\x7fELF")))
}

// hasPrivateKey reports whether a file contains a PEM private key. The header alone also occurs in programs that parse
// keys.
func hasPrivateKey(content []byte) bool {
	return regexp.MustCompile(`PRIVATE KEY-----\s+[A-Za-z0-9+/]{40}`).Match(content)
}

// rootsModule appears in the build information of a Go program that embeds the public CAs.
const rootsModule = "dep\tgolang.org/x/crypto/x509roots/fallback\t"

// hasRoots reports whether a file provides the CAs with which a Go program verifies public servers.
func hasRoots(name string, content []byte) bool {
	return name == "/etc/ssl/certs/ca-certificates.crt" || bytes.Contains(content, []byte(rootsModule))
}
