// SPDX-License-Identifier: Apache-2.0

package resources

import "testing"

func TestImage(t *testing.T) {
	tests := map[string]struct {
		version, image string
		want           string
	}{
		"a version is a tag of the repository":         {version: "8.4.6", want: "docker.io/library/mysql:8.4.6"},
		"an image that was named for the version wins": {version: "9.7.4", want: "mirror.example/mysql@sha256:1"},
		"an image in the spec wins over everything":    {version: "9.7.4", image: "own:1", want: "own:1"},
		"an image needs no version":                    {image: "own:1", want: "own:1"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			in := Input{Cluster: minimal(), Platform: testPlatform()}
			in.Platform.MySQLImages = map[string]string{"9.7.4": "mirror.example/mysql@sha256:1"}
			in.Cluster.Spec.Version, in.Cluster.Spec.Image = test.version, test.image
			if got := in.Image(); got != test.want {
				t.Errorf("Image() = %q, want %q", got, test.want)
			}
		})
	}
}
