// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	markdownLink = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading      = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInAnchor  = regexp.MustCompile(`[^\pL\pN _-]`)
)

// anchors returns the anchors that GitHub generates for the headings of a text.
func anchors(text string) []string {
	var out []string
	for _, match := range heading.FindAllStringSubmatch(text, -1) {
		out = append(out, strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(match[1]), ""), " ", "-"))
	}
	return out
}

func TestMarkdownLinksResolve(t *testing.T) {
	// The README in hack/chart/files is checked as its copy in charts.
	for _, name := range files(t, "*.md", ":(exclude)hack/chart/files") {
		for _, match := range markdownLink.FindAllStringSubmatch(codeSpan.ReplaceAllString(prose(t, name), ""), -1) {
			if strings.Contains(match[1], ":") {
				continue // an absolute URL
			}
			file, anchor, _ := strings.Cut(match[1], "#")
			target := name
			if file != "" {
				target = path.Join(path.Dir(name), file)
			}
			if _, err := os.Stat(filepath.Join(root(t), target)); err != nil {
				t.Errorf("%s links to %s, which does not exist", name, target)
			} else if anchor != "" && !slices.Contains(anchors(prose(t, target)), anchor) {
				t.Errorf("%s links to #%s, but %s has no such heading", name, anchor, target)
			}
		}
	}
}

// A released bundle never changes, so the pages and headings that it links to must stay.
func TestClusterServiceVersionLinksResolve(t *testing.T) {
	link := regexp.MustCompile(`https://github\.com/keelson-dev/mysql-operator/(?:blob|tree)/main/([\w./-]*\w)(?:#([\w-]+))?`)
	names := files(t, "*.clusterserviceversion.yaml")
	if len(names) == 0 {
		t.Fatal("found no ClusterServiceVersion")
	}
	for _, name := range names {
		matches := link.FindAllStringSubmatch(string(read(t, name)), -1)
		if len(matches) == 0 {
			t.Errorf("%s has no link to the repository", name)
		}
		for _, match := range matches {
			target, anchor := match[1], match[2]
			if _, err := os.Stat(filepath.Join(root(t), target)); err != nil {
				t.Errorf("%s links to %s, which does not exist", name, target)
			} else if anchor != "" && !slices.Contains(anchors(prose(t, target)), anchor) {
				t.Errorf("%s links to #%s, but %s has no such heading", name, anchor, target)
			}
		}
	}
}
