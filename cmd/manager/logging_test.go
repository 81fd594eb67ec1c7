// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"
)

func logLevelEnvironment(level string) func(string) string {
	return func(name string) string { return map[string]string{"LOG_LEVEL": level}[name] }
}

func TestLogLevelVariableIsDefaultOfFlag(t *testing.T) {
	for _, test := range []struct {
		variable, args string
		verbosity      int // the highest that is logged; -1 means only errors
	}{
		{"", "", 0},
		{"debug", "", 1},
		{"DEBUG", "", 1},
		{"error", "", -1},
		{"3", "", 3},
		{"debug", "--zap-log-level=info", 0},
		{"verbose", "--zap-log-level=debug", 1},
	} {
		options, err := parseOperatorOptions(strings.Fields(test.args), logLevelEnvironment(test.variable))
		if err != nil {
			t.Fatalf("%+v: %v", test, err)
		}
		log := newLogger(&options.logging)
		for v := range 5 {
			if got := log.V(v).Enabled(); got != (v <= test.verbosity) {
				t.Errorf("%+v: verbosity %d is enabled: %t", test, v, got)
			}
		}
	}
}

func TestLogLevelErrorNamesAllowedValues(t *testing.T) {
	for _, level := range []string{"warn", "0", "-1", "200", "99999999999999999999"} {
		_, err := parseOperatorOptions(nil, logLevelEnvironment(level))
		if err == nil || !strings.Contains(err.Error(), "LOG_LEVEL must be debug, info, error") {
			t.Errorf("LOG_LEVEL=%s gave the error %v, want one that names the allowed values", level, err)
		}
	}
}
