// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"fmt"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/validation"
)

// seriesMismatch says what is of another MySQL series than the cluster's data; empty when nothing is. Admission compares
// what two specs say, but the tag of an image may say nothing (latest, a digest, numbers of its own): what such an image
// holds is known once an instance has it. The instance itself refuses to start; here a person is told.
func seriesMismatch(s *scope) string {
	data := dataSeries(s)
	if data == "" {
		return ""
	}
	var others []string
	if asked := validation.Series(&s.cluster.Spec); asked != "" && asked != data {
		others = append(others, "the spec asks for "+asked)
	}
	for _, name := range s.names() {
		if holds := s.observations[name].Snapshot.GetMysqlVersion(); holds != "" && !strings.HasPrefix(holds, data+".") {
			others = append(others, fmt.Sprintf("the image of %s holds %s", name, holds))
		}
	}
	if len(others) == 0 {
		return ""
	}
	return fmt.Sprintf("the data is of MySQL %s, but %s: no instance starts with that; %s to %s",
		data, strings.Join(others, ", "), naming.AdviceSeriesBack, data)
}

// dataSeries returns the series that the data of the cluster is of, or "" while no instance that has data says it.
func dataSeries(s *scope) string {
	for _, name := range s.names() {
		if m := s.observations[name].Snapshot.GetMarker(); m.GetInitialized() && m.GetSeries() != "" {
			return m.GetSeries()
		}
	}
	return ""
}
