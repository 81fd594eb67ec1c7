// SPDX-License-Identifier: Apache-2.0

package plannertest_test

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner/plannertest"
)

// If a mistyped command were ignored, the scenario would silently test something else.
func TestScriptReportsLineOfInvalidCommand(t *testing.T) {
	const begin = "# A scenario.\n\ncluster\n----\n 0s Healthy\n\n"
	for line, want := range map[string]string{
		"kil c-0":                     `"kil" is not one of `,
		"kill":                        "missing instance name",
		"kill c-9":                    `there is no instance "c-9"`,
		"hang c-0 probe":              `"probe" is not one of Probe, Disk, Engine`,
		"lag c-0 5":                   `"5" is not a duration such as 500ms, 5s or 2m`,
		"lag c-9 5s":                  `there is no instance "c-9"`,
		"run":                         `"" is not a duration such as 500ms, 5s or 2m`,
		"run until healthy now":       `"until healthy now" is not a duration such as 500ms, 5s or 2m`,
		"write to c-9":                `there is no instance "c-9"`,
		"write 0":                     `"0" is not a positive integer`,
		"write account":               `"account" is not a positive integer`,
		"heal c-0":                    `unexpected arguments "c-0"`,
		"mount c-0":                   "no volume of c-0 was lost or copied",
		"mount c-0 c-1":               "one volume at a time",
		"cut c-0":                     "a link needs two endpoints",
		"cut c-0 c-9":                 `there is no instance "c-9"`,
		"operator onn":                "want on, off or other",
		"promote":                     "missing instance name",
		"promote c-1 accept-loss":     `"accept-loss" is not one of force, accept-data-loss`,
		"change n=x":                  `n: "x" is not a positive integer`,
		"change delay=5":              `delay: "5" is not a duration such as 500ms, 5s or 2m`,
		"change preferred=yes":        "preferred: takes no value",
		"change fresh":                "applies only to a new cluster",
		"change replicas=3":           `"replicas" is not one of `,
		"unschedule no node has room": `there is no instance "no"`,
		"cluster n=3 minInSync=2":     `"minInSync" is not one of `,
	} {
		_, err := plannertest.Script(begin + "# Two lines\n" + line + "\n----\n")
		if want = "line 8: " + line + ": " + want; err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s\n got %v\nwant %s", line, err, want)
		}
	}
	if _, err := plannertest.Script("\nrun 5s\n"); err == nil || err.Error() != "line 2: run 5s: a scenario must begin with cluster" {
		t.Errorf("without a cluster: %v", err)
	}
}
