// SPDX-License-Identifier: Apache-2.0

package monitoring

import (
	"crypto/sha256"
	"encoding/hex"
)

// Grafana's grid is 24 columns wide.
const (
	gridWidth    = 24
	panelsPerRow = 3
	panelWidth   = gridWidth / panelsPerRow
	panelHeight  = 8
)

const (
	schemaVersion = 39
	// refreshOnTimeChange makes Grafana reload the values of a variable when the time range changes.
	refreshOnTimeChange = 2
	// uidBytes keeps a UID within Grafana's limit of 40 characters.
	uidBytes = 12
)

// Dashboard is the JSON model of a Grafana dashboard.
type Dashboard struct {
	Title         string            `json:"title"`
	UID           string            `json:"uid"`
	Tags          []string          `json:"tags"`
	SchemaVersion int               `json:"schemaVersion"`
	Editable      bool              `json:"editable"`
	Refresh       string            `json:"refresh"`
	Time          map[string]string `json:"time"`
	Templating    Templating        `json:"templating"`
	Panels        []Panel           `json:"panels"`
}

// Templating holds the variables of a dashboard.
type Templating struct {
	List []Variable `json:"list"`
}

// Variable is a dashboard variable. The Query of a constant is its value.
type Variable struct {
	Name       string     `json:"name"`
	Type       string     `json:"type"`
	Label      string     `json:"label,omitempty"`
	Datasource Datasource `json:"datasource,omitzero"`
	Query      string     `json:"query"`
	Refresh    int        `json:"refresh,omitempty"`
	Sort       int        `json:"sort,omitempty"`
	Hide       int        `json:"hide,omitempty"`
}

// Datasource refers to a data source.
type Datasource struct {
	Type string `json:"type"`
	UID  string `json:"uid"`
}

// Panel is a panel or the heading of a row.
type Panel struct {
	ID          int            `json:"id"`
	Type        string         `json:"type"`
	Title       string         `json:"title"`
	Description string         `json:"description,omitempty"`
	Datasource  Datasource     `json:"datasource,omitzero"`
	GridPos     GridPos        `json:"gridPos"`
	FieldConfig map[string]any `json:"fieldConfig,omitempty"`
	Options     map[string]any `json:"options,omitempty"`
	Targets     []Target       `json:"targets,omitempty"`
}

// GridPos is the position and size of a panel.
type GridPos struct {
	X int `json:"x"`
	Y int `json:"y"`
	W int `json:"w"`
	H int `json:"h"`
}

// Target is one query of a panel.
type Target struct {
	RefID        string `json:"refId"`
	Expr         string `json:"expr"`
	LegendFormat string `json:"legendFormat"`
	Instant      bool   `json:"instant,omitempty"`
}

// SharedDashboard returns the dashboard in which the viewer selects a cluster.
func SharedDashboard() Dashboard {
	selector := func(name, label, values string) Variable {
		return Variable{Name: name, Type: "query", Label: label, Datasource: datasource(), Query: values, Refresh: refreshOnTimeChange, Sort: 1}
	}
	return dashboard("MySQL clusters", "keelson-mysql-clusters", rows(Cluster{HasRouter: true}),
		selector("namespace", "Namespace", "label_values(mysql_instance_up, namespace)"),
		selector("cluster", "Cluster", `label_values(mysql_instance_up{namespace="${namespace}"}, mysql_keelson_dev_cluster)`))
}

// Dashboard returns the dashboard of one cluster. Its title and UID are unique, because Grafana does not provision
// dashboards that share either.
func (c Cluster) Dashboard() Dashboard {
	const hidden = 2
	return dashboard("MySQL "+c.id(), c.DashboardUID(), rows(c),
		Variable{Name: "namespace", Type: "constant", Query: c.Namespace, Hide: hidden},
		Variable{Name: "cluster", Type: "constant", Query: c.Name, Hide: hidden})
}

// DashboardUID returns the UID of the cluster's dashboard, which Grafana serves under /d/<UID>.
func (c Cluster) DashboardUID() string {
	sum := sha256.Sum256([]byte(c.id()))
	return "keelson-" + hex.EncodeToString(sum[:uidBytes])
}

func datasource() Datasource { return Datasource{Type: "prometheus", UID: "${datasource}"} }

func dashboard(title, uid string, content []row, variables ...Variable) Dashboard {
	source := Variable{Name: "datasource", Type: "datasource", Label: "Data source", Query: "prometheus"}
	return Dashboard{
		Title: title, UID: uid, Tags: []string{"mysql"}, SchemaVersion: schemaVersion, Editable: true, Refresh: "30s",
		Time:       map[string]string{"from": "now-1h", "to": "now"},
		Templating: Templating{List: append([]Variable{source}, variables...)},
		Panels:     layOut(content),
	}
}

// layOut places the panels on the grid, below the heading of their row.
func layOut(all []row) []Panel {
	var out []Panel
	top := 0
	for _, r := range all {
		out = append(out, Panel{ID: len(out) + 1, Type: "row", Title: r.title, GridPos: GridPos{Y: top, W: gridWidth, H: 1}})
		first := top + 1
		for i, p := range r.panels {
			at := GridPos{X: i % panelsPerRow * panelWidth, Y: first + i/panelsPerRow*panelHeight, W: panelWidth, H: panelHeight}
			out = append(out, p.model(len(out)+1, at))
			top = at.Y + at.H
		}
	}
	return out
}

func (p panel) model(id int, at GridPos) Panel {
	out := Panel{
		ID: id, Type: p.kind, Title: p.title, Description: p.description, Datasource: datasource(), GridPos: at,
		FieldConfig: map[string]any{"defaults": map[string]any{"unit": p.unit, "min": 0}},
	}
	if p.kind == typeStat {
		// Grafana's default thresholds would show any value above 80 in red.
		out.Options = map[string]any{"colorMode": "none", "graphMode": "none", "textMode": "value_and_name"}
	}
	refID := 'A'
	for _, q := range p.queries {
		out.Targets = append(out.Targets, Target{RefID: string(refID), Expr: q.expr, LegendFormat: q.legend, Instant: p.kind == typeStat})
		refID++
	}
	return out
}
