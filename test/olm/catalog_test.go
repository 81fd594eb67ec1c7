// SPDX-License-Identifier: Apache-2.0

package olm

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/blang/semver/v4"
	"github.com/google/go-cmp/cmp"
	"github.com/operator-framework/operator-registry/alpha/declcfg"
	"github.com/operator-framework/operator-registry/alpha/property"
	"sigs.k8s.io/yaml"
)

// TestCatalog reads the catalog as OLM does, and compares its channels with the template.
func TestCatalog(t *testing.T) {
	config, err := declcfg.LoadFS(t.Context(), os.DirFS(filepath.Join(root, "catalog")))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := declcfg.ConvertToModel(*config); err != nil {
		t.Fatalf("the catalog is invalid: %v", err)
	}
	want := channels(t)
	if len(want) == 0 {
		t.Fatal("the template has no channels")
	}
	got := map[string][]declcfg.ChannelEntry{}
	for _, channel := range config.Channels {
		got[channel.Name] = channel.Entries
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("channels mismatch (-template +catalog); run make catalog:\n%s", diff)
	}
	// The registry is not restricted, because the community pipelines build and name their own bundle images.
	published := regexp.MustCompile(`^[^/]+\.[^/]+/.+@sha256:[0-9a-f]{64}$`)
	for _, bundle := range config.Bundles {
		if !published.MatchString(bundle.Image) {
			t.Errorf("%s is image %s: want a published name with a digest", bundle.Name, bundle.Image)
		}
		if slices.ContainsFunc(bundle.Properties, func(p property.Property) bool { return p.Type == property.TypeBundleObject }) {
			t.Errorf("%s carries its manifests, which OpenShift 4.17 and later refuse", bundle.Name)
		}
	}
	if len(config.Packages) != 1 || config.Packages[0].Icon == nil {
		t.Errorf("want one package with an icon, got %+v", config.Packages)
	}
}

// A subscription installs the newest release of its channel, so no channel may end with one that can lose data.
func TestChannelsDoNotEndWithDeprecatedRelease(t *testing.T) {
	config, err := declcfg.LoadFS(t.Context(), os.DirFS(filepath.Join(root, "catalog")))
	if err != nil {
		t.Fatal(err)
	}
	deprecated := map[string]bool{}
	for _, d := range config.Deprecations {
		for _, entry := range d.Entries {
			deprecated[entry.Reference.Name] = true
		}
	}
	for name, entries := range channels(t) {
		if newest := entries[len(entries)-1].Name; deprecated[newest] {
			t.Errorf("channel %s ends with %s, which is deprecated", name, newest)
		}
	}
	if got := config.Packages[0].DefaultChannel; got != "stable-v0" {
		t.Errorf("the default channel is %s, want stable-v0", got)
	}
}

// Users who follow the README subscribe to the default channel, and would otherwise get an outdated operator. A
// bundle that was only just stored has no record yet, so it can pass through the other channels first.
func TestDefaultChannelOffersNewestRecordedRelease(t *testing.T) {
	records, err := os.ReadDir(filepath.Join(root, "test", "compat", "testdata"))
	if err != nil {
		t.Fatal(err)
	}
	var newest semver.Version
	for _, record := range records {
		if release, err := semver.Parse(record.Name()); err == nil && release.GT(newest) {
			newest = release
		}
	}
	config, err := declcfg.LoadFS(t.Context(), os.DirFS(filepath.Join(root, "catalog")))
	if err != nil {
		t.Fatal(err)
	}
	model, err := declcfg.ConvertToModel(*config)
	if err != nil {
		t.Fatal(err)
	}
	channel := model[packageCSV].DefaultChannel
	head, err := channel.Head()
	if err != nil {
		t.Fatal(err)
	}
	if newest.Equals(semver.Version{}) || head.Version.LT(newest) {
		t.Errorf("the default channel offers %s, want the newest recorded release: run make catalog-promote CHANNEL=%s VERSION=%s",
			head.Version, channel.Name, newest)
	}
}

// channels returns the channels of the template.
func channels(t *testing.T) map[string][]declcfg.ChannelEntry {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, "catalog", "templates", "basic.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var template struct {
		Entries []declcfg.Channel `json:"entries"`
	}
	if err := yaml.Unmarshal(text, &template); err != nil {
		t.Fatal(err)
	}
	all := map[string][]declcfg.ChannelEntry{}
	for _, entry := range template.Entries {
		if entry.Schema == declcfg.SchemaChannel {
			all[entry.Name] = entry.Entries
		}
	}
	return all
}

// `make test-olm` installs the next release from candidate-v0, where it is also offered first.
func TestNextReleaseIsInCandidateChannel(t *testing.T) {
	entries := channels(t)["candidate-v0"]
	next := load(t, filepath.Join(root, "bundle")).CSV.Name
	if len(entries) == 0 || entries[len(entries)-1].Name != next {
		t.Errorf("candidate-v0 ends with %+v, want %s: run make catalog-promote CHANNEL=candidate-v0", entries, next)
	}
}

// A release that its successor does not replace would never be offered an upgrade.
func TestEveryReleaseReplacesPreviousOne(t *testing.T) {
	for name, entries := range channels(t) {
		for i, entry := range entries {
			if i == 0 {
				continue
			}
			if entry.Replaces != entries[i-1].Name {
				t.Errorf("%s: %s replaces %q, want %s", name, entry.Name, entry.Replaces, entries[i-1].Name)
			}
			version := strings.TrimPrefix(entry.Name, packageCSV+".v")
			if !strings.HasSuffix(entry.SkipRange, " <"+version) {
				t.Errorf("%s: %s has the skipRange %q, want a range that ends before %s", name, entry.Name, entry.SkipRange, version)
			}
		}
	}
}
