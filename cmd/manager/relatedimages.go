// SPDX-License-Identifier: Apache-2.0

package main

import "strings"

// relatedMySQL is the prefix of the variables that name the image of one MySQL version, in the form that mirroring
// tools expect: RELATED_IMAGE_MYSQL_9_7_4 is the image of 9.7.4.
const relatedMySQL = "RELATED_IMAGE_MYSQL_"

// relatedMySQLImages returns the images that the environment names, by MySQL version.
func relatedMySQLImages(environment []string) map[string]string {
	images := map[string]string{}
	for _, variable := range environment {
		if rest, ok := strings.CutPrefix(variable, relatedMySQL); ok {
			version, image, _ := strings.Cut(rest, "=")
			images[strings.ReplaceAll(version, "_", ".")] = image
		}
	}

	return images
}
