// SPDX-License-Identifier: Apache-2.0

package rehearsal

import (
	"errors"
	"fmt"
	"math"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// Settings are the parts of spec.mysql that affect statements.
type Settings struct {
	Variables  map[string]string
	Components []string
}

func settingsOf(c *mysqlv1.MySQLCluster) Settings {
	m := c.Spec.MySQL
	return Settings{Variables: mycnf.Behavior(mycnf.Merge(m.Config, m.MyCnf)), Components: m.Components}
}

// Plan is what a rehearsal compares.
type Plan struct {
	From, To version.MySQL
	// Target is the cluster with the spec of the upgrade.
	Target        *mysqlv1.MySQLCluster
	Before, After Settings
}

// PlanOf returns the plan for a version, or for that of the spec if it is "". An error gives the cause and the remedy.
func PlanOf(c *mysqlv1.MySQLCluster, to string) (p Plan, err error) {
	var started, known bool
	if p.From, started = validation.DataVersion(c); !started {
		return p, errors.New("the cluster has no data yet; wait until it is Ready")
	}
	if _, enabled := spec.ForCluster(c); !enabled {
		return p, errors.New("a rehearsal restores a backup; set spec.backup")
	}
	if p.Target, err = withVersion(c, to); err != nil {
		return p, err
	}
	if p.To, known = validation.RequestedVersion(&p.Target.Spec); !known || p.To == p.From {
		return p, fmt.Errorf("the cluster runs MySQL %s; name the version to upgrade to", p.From)
	}
	p.Before, p.After = settingsOf(revision.Effective(c)), settingsOf(c)
	return p, version.CheckChange(p.From, p.To)
}

func withVersion(c *mysqlv1.MySQLCluster, to string) (*mysqlv1.MySQLCluster, error) {
	if to == "" {
		return c, nil
	}
	wanted, err := version.ParseMySQL(to)
	if err == nil {
		err = version.Supported(wanted)
	}
	switch requested, _ := validation.RequestedVersion(&c.Spec); {
	case err != nil:
		return nil, err
	case requested == wanted:
		return c, nil
	case c.Spec.Image != "":
		return nil, fmt.Errorf("spec.image is set, so the image of MySQL %s is unknown; remove that field, or change it "+
			"to start the upgrade, which is rehearsed first", wanted)
	}
	target := *c
	target.Spec.Version = wanted.String()
	return &target, nil
}

// basis changes with everything that the result depends on, except the data and the statements.
func (p Plan) basis() string {
	return naming.ShortHash(spec.CurrentTimeline(p.Target), p.From.String(), p.Target.Spec.Version, p.Target.Spec.Image,
		fmt.Sprintf("%q %q", p.Before, p.After))
}

func (p Plan) toVersion() string {
	if p.To.Patch == math.MaxUint16 { // the tag of the image names only the series
		return p.To.Series()
	}
	return p.To.String()
}
