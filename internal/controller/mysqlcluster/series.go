// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"fmt"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/validation"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// seriesMismatch describes a spec or image whose MySQL series differs from the cluster's data, or returns "". Admission
// can only compare specs, and an image tag may not identify the series (latest, a digest, a custom version), so the
// series is known only once an instance runs the image. The instance refuses to start; this reports the reason.
func seriesMismatch(s *scope) string {
	data := dataSeries(s)
	if data == "" {
		return ""
	}
	var others []string
	if asked := validation.Series(&s.cluster.Spec); asked != "" && asked != data {
		others = append(others, "the spec requests "+asked)
	}
	for _, name := range s.names() {
		if holds := s.observations[name].Snapshot.GetMysqlVersion(); holds != "" && !strings.HasPrefix(holds, data+".") {
			others = append(others, fmt.Sprintf("the image of %s contains %s", name, holds))
		}
	}
	if len(others) == 0 {
		return ""
	}
	return fmt.Sprintf("the data belongs to MySQL %s, but %s; instances cannot start with another series: %s to %s",
		data, strings.Join(others, ", "), naming.AdviceSeriesBack, data)
}

// dataSeries returns the MySQL series of the cluster's data, or "" if no instance with data has reported it.
func dataSeries(s *scope) string {
	for _, name := range s.names() {
		if m := s.observations[name].Snapshot.GetMarker(); m.GetInitialized() && m.GetSeries() != "" {
			return m.GetSeries()
		}
	}
	return ""
}

// refusesSeries reports whether an instance refuses to start because its image has another MySQL series than its data.
// The instance manager reports this only as text, and pods keep their old manager after an operator upgrade, so
// naming.AdviceSeriesBack is part of the protocol. This is the only place that matches it.
func refusesSeries(reported *wire.Snapshot) bool {
	return strings.Contains(reported.GetWhy(), naming.AdviceSeriesBack)
}
